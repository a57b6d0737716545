package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * Scores broker loads for the balancer. Bytes, traffic and counts are each weighed as a share of the cluster's total. A
 * broker's fair share of bytes and replicas is proportional to its disk space, while traffic and leaderships are shared
 * equally.
 */
final class LoadWeights {
    /** A fraction of a broker's fair share. Rates wander, and a second plan must not move for that. */
    private static final double TOLERANCE = 0.05;

    /** Clusters with less than this are not evened out by that measure as strongly. */
    private static final BrokerLoad WHOLE_MIN = new BrokerLoad(10e6, 100e3, 1);

    /** A broker that is closer to its fair share than this is never out of balance, however small the share is. */
    private static final BrokerLoad DEVIATION_MIN = new BrokerLoad(100e6, 1e6, 1.5);

    private final Function<PlannedBroker, BrokerLoad> load;
    private final ToDoubleFunction<PlannedBroker> capacity;
    private final BrokerLoad whole;
    private final int brokerCount;

    private LoadWeights(
            PlannedClusterLayout layout,
            Function<PlannedBroker, BrokerLoad> load,
            ToDoubleFunction<PlannedBroker> capacity,
            MoveReason reason) {
        this.load = load;
        this.capacity = capacity;
        this.brokerCount = Math.max(1, layout.receivers().size());
        BrokerLoad sum =
                layout.brokers().stream().map(load).reduce(BrokerLoad.NONE, (left, right) -> left.plus(right, 1));
        // A new broker is filled without waiting for averages of the traffic, so the traffic must weigh nothing.
        double traffic = reason == MoveReason.NEW_BROKER ? Double.POSITIVE_INFINITY : sum.traffic();
        this.whole = new BrokerLoad(
                Math.max(WHOLE_MIN.bytes(), sum.bytes()),
                Math.max(WHOLE_MIN.traffic(), traffic),
                Math.max(WHOLE_MIN.count(), sum.count()));
    }

    static LoadWeights ofReplicas(PlannedClusterLayout layout, MoveReason reason) {
        return new LoadWeights(layout, PlannedBroker::replicas, PlannedBroker::capacity, reason);
    }

    static LoadWeights ofLeaderships(PlannedClusterLayout layout, MoveReason reason) {
        return new LoadWeights(layout, PlannedBroker::leaderships, broker -> 1, reason);
    }

    double weight(BrokerLoad one) {
        return one.bytes() / whole.bytes() + one.traffic() / whole.traffic() + one.count() / whole.count();
    }

    /**
     * Returns a broker's marginal cost of gaining or losing this load. A move lowers the sum of the brokers' squared
     * shares by twice the difference between the source's and the destination's cost. That sum cannot fall forever, so
     * every search for such moves ends.
     *
     * @param sign -1 for the source, 1 for the destination
     */
    double pressure(PlannedBroker broker, BrokerLoad one, int sign) {
        BrokerLoad own = load.apply(broker);
        double byDisk = part(own.bytes(), one.bytes(), whole.bytes(), sign)
                + part(own.count(), one.count(), whole.count(), sign);
        return byDisk / capacity.applyAsDouble(broker) + part(own.traffic(), one.traffic(), whole.traffic(), sign);
    }

    private static double part(double own, double one, double whole, int sign) {
        return one * (own + sign * one / 2) / (whole * whole);
    }

    /** The least difference of pressures that is worth a move. */
    double gainMin(BrokerLoad one) {
        return weight(one) * TOLERANCE / brokerCount;
    }

    /**
     * Returns true if the broker's bytes, traffic or count exceed its fair share by this fraction. A negative fraction
     * tests for a shortfall instead.
     */
    boolean deviates(PlannedBroker broker, double fraction) {
        BrokerLoad own = load.apply(broker);
        double share = capacity.applyAsDouble(broker) / brokerCount;
        return deviates(own.bytes(), whole.bytes() * share, fraction, DEVIATION_MIN.bytes())
                || deviates(own.traffic(), whole.traffic() / brokerCount, fraction, DEVIATION_MIN.traffic())
                || deviatesInCount(broker, fraction);
    }

    private static boolean deviates(double own, double fair, double fraction, double deviationMin) {
        return Math.signum(fraction) * (own - fair) > Math.max(deviationMin, Math.abs(fraction) * fair);
    }

    /** Returns true if {@code bytes} is more than this fraction of the broker's fair share of bytes. */
    boolean exceedsShare(PlannedBroker broker, double bytes, double fraction) {
        return bytes > fraction * whole.bytes() * capacity.applyAsDouble(broker) / brokerCount;
    }

    /**
     * Returns true if the broker's count exceeds its fair share by this fraction, ignoring bytes and traffic. A
     * negative fraction tests for a shortfall instead.
     */
    boolean deviatesInCount(PlannedBroker broker, double fraction) {
        double fair = whole.count() * capacity.applyAsDouble(broker) / brokerCount;
        return deviates(load.apply(broker).count(), fair, fraction, DEVIATION_MIN.count());
    }
}
