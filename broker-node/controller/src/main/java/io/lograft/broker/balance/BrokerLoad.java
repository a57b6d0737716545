package io.lograft.broker.balance;

/**
 * The load that replicas or leaderships put on a broker: disk bytes, traffic and count.
 *
 * @param traffic in bytes a second
 */
record BrokerLoad(double bytes, double traffic, double count) {
    static final BrokerLoad NONE = new BrokerLoad(0, 0, 0);

    BrokerLoad plus(BrokerLoad other, int times) {
        return new BrokerLoad(
                bytes + times * other.bytes, traffic + times * other.traffic, count + times * other.count);
    }
}
