package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Retirement;
import io.lograft.model.BrokerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Chooses the destination broker for a replica that the balancer moves. */
final class MoveDestinationChooser {
    private MoveDestinationChooser() {}

    /**
     * Moves the replica in the layout, or returns why it cannot move. Racks take priority, so the replica waits for a
     * busy broker in the right rack. Among equals, the broker with the fewest replicas for its capacity gets it.
     *
     * @param leaving all brokers that leave the partition's target, whose racks do not count
     */
    static Optional<MoveBlockedReason.Cause> move(
            PlannedClusterLayout layout, PlannedPartition partition, Search search, List<PlannedBroker> leaving) {
        List<PlannedBroker> free = free(layout, partition);
        List<PlannedBroker> roomy = free.stream()
                .filter(search.isAllowed())
                .filter(broker -> isBack(partition, broker)
                        || layout.room(broker, partition, search.reason()).isPresent())
                .toList();
        if (roomy.isEmpty()) {
            return Optional.of(whyNone(free));
        }
        Comparator<PlannedBroker> bySuitability = bySuitability(layout, partition, search.from(), leaving);
        PlannedBroker best = Collections.min(roomy, bySuitability);
        List<PlannedBroker> ready = roomy.stream()
                .filter(broker -> isBack(partition, broker) || !layout.isBusy(broker, partition))
                .filter(broker -> bySuitability.compare(broker, best) == 0)
                .toList();
        if (ready.isEmpty()) {
            return Optional.of(MoveBlockedReason.Cause.QUEUED);
        }
        PlannedBroker to = Collections.min(ready, byLoad(layout, partition));
        PlannedDiskUsage disk = partition
                .replica(to)
                .map(PlannedPartition.Replica::disk)
                .or(() -> layout.room(to, partition, search.reason()))
                .orElseThrow();
        partition.replace(search.from(), to, disk, search.reason());
        return Optional.empty();
    }

    private static MoveBlockedReason.Cause whyNone(List<PlannedBroker> free) {
        if (free.isEmpty()) {
            return MoveBlockedReason.Cause.NO_BROKER;
        }
        return free.stream().anyMatch(PlannedBroker::isBelowReplicaLimit)
                ? MoveBlockedReason.Cause.NO_ROOM
                : MoveBlockedReason.Cause.REPLICA_LIMIT;
    }

    /** The source and reason of a move, and a filter for its destinations. */
    record Search(PlannedBroker from, MoveReason reason, Predicate<PlannedBroker> isAllowed) {}

    /** The brokers that the partition could get. One that its move would drop may stay instead, if it is in sync. */
    static List<PlannedBroker> free(PlannedClusterLayout layout, PlannedPartition partition) {
        return layout.receivers().stream()
                .filter(broker -> !partition.target().contains(broker))
                .filter(broker -> partition.replica(broker).isEmpty() || isBack(partition, broker))
                .toList();
    }

    private static boolean isBack(PlannedPartition partition, PlannedBroker broker) {
        return partition
                .replica(broker)
                .filter(PlannedPartition.Replica::isInSync)
                .isPresent();
    }

    private static Comparator<PlannedBroker> bySuitability(
            PlannedClusterLayout layout, PlannedPartition partition, PlannedBroker from, List<PlannedBroker> leaving) {
        Optional<BrokerId> successor = from.image().healing().retirement().flatMap(Retirement::successor);
        List<PlannedBroker> staying = partition.target().stream()
                .filter(broker -> !leaving.contains(broker))
                .toList();
        return Comparator.comparing((PlannedBroker broker) -> !successor.equals(Optional.of(broker.id())))
                .thenComparing(broker -> !isBack(partition, broker))
                .thenComparing(broker -> layout.input().isInMaintenance(broker.image()))
                .thenComparingInt(broker -> PlannedClusterLayout.RACKS.count(staying, broker));
    }

    private static Comparator<PlannedBroker> byLoad(PlannedClusterLayout layout, PlannedPartition partition) {
        Map<PlannedBroker, Integer> ofTopic = new HashMap<>();
        layout.partitions(partition.id().topic())
                .forEach(sibling -> sibling.target().forEach(broker -> ofTopic.merge(broker, 1, Integer::sum)));
        return Comparator.comparingDouble(
                        (PlannedBroker broker) -> broker.replicas().count() / broker.capacity())
                .thenComparingInt(broker -> ofTopic.getOrDefault(broker, 0))
                .thenComparing(PlannedBroker::id);
    }
}
