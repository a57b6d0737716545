package io.lograft.broker.balance;

import java.util.List;

/**
 * Detects a probable network outage: many brokers, or a whole rack, are down at once. The unreachable brokers then
 * still have their data, so automatically replacing their replicas would only load the remaining brokers and worsen the
 * placement.
 */
final class NetworkOutageDetector {
    private static final double DOWN_SHARE_MAX = 0.4;

    private NetworkOutageDetector() {}

    /**
     * Returns true during such an outage. One broker is never an outage, even if it is alone in its rack, and planned
     * absences do not count.
     */
    static boolean isOutage(PlannedClusterLayout layout) {
        List<PlannedBroker> expected = layout.brokers().stream()
                .filter(broker -> broker.acceptsReplicas() || broker.heldCount() > 0)
                .filter(broker -> !broker.image().isRetiring())
                .toList();
        List<PlannedBroker> down = expected.stream()
                .filter(broker -> broker.image().fenced() && !layout.input().isInMaintenance(broker.image()))
                .toList();
        return (down.size() > 1 && down.size() > DOWN_SHARE_MAX * expected.size())
                || down.stream().anyMatch(broker -> isRackDown(broker, down, expected));
    }

    private static boolean isRackDown(PlannedBroker broker, List<PlannedBroker> down, List<PlannedBroker> expected) {
        return !broker.rack().isEmpty()
                && PlannedClusterLayout.RACKS.count(down, broker) > 1
                && expected.stream()
                        .filter(other -> other.rack().equals(broker.rack()))
                        .allMatch(other -> other.image().fenced());
    }
}
