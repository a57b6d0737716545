package io.lograft.broker.balance;

/**
 * What replicas or leaderships cost their broker.
 *
 * @param traffic in bytes a second
 */
record Burden(double bytes, double traffic, double count) {
    static final Burden NONE = new Burden(0, 0, 0);

    Burden plus(Burden other, int times) {
        return new Burden(bytes + times * other.bytes, traffic + times * other.traffic, count + times * other.count);
    }
}
