package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Plans moves that spread a partition's replicas over more racks. Followers move before the leader. */
final class RackSpreadPlanner {
    private RackSpreadPlanner() {}

    /** Adds the moves to the layout. With {@link MoveReason#REBALANCE}, it also moves pinned partitions. */
    static void plan(PlannedClusterLayout layout, MoveReason reason) {
        Map<String, PlannedBroker> oneOfEachRack = new TreeMap<>();
        layout.receivers().forEach(broker -> oneOfEachRack.putIfAbsent(broker.rack(), broker));
        if (oneOfEachRack.size() < 2) {
            return;
        }
        for (PlannedPartition partition : layout.partitions()) {
            boolean isBetter = partition.isFullyInSync() && !partition.isChanged();
            while (isBetter) {
                PlannedBroker crowded = mostCrowded(partition.target());
                isBetter = PlannedClusterLayout.RACKS.count(partition.target(), crowded) > 1
                        && oneOfEachRack.values().stream()
                                .anyMatch(to -> PlannedClusterLayout.RACKS.gain(partition.target(), crowded, to) > 0)
                        && separate(layout, partition, crowded, reason);
            }
        }
    }

    private static PlannedBroker mostCrowded(List<PlannedBroker> target) {
        return Collections.max(
                target.reversed(), Comparator.comparingInt(broker -> PlannedClusterLayout.RACKS.count(target, broker)));
    }

    private static boolean separate(
            PlannedClusterLayout layout, PlannedPartition partition, PlannedBroker from, MoveReason reason) {
        Predicate<PlannedBroker> isBetter = to -> PlannedClusterLayout.RACKS.gain(partition.target(), from, to) > 0;
        if (MoveDestinationChooser.free(layout, partition).stream().noneMatch(isBetter)) {
            return false;
        }
        Optional<MoveBlockedReason.Cause> cause = partition.image().isPinned() && reason != MoveReason.REBALANCE
                ? Optional.of(MoveBlockedReason.Cause.PINNED)
                : MoveDestinationChooser.move(
                        layout, partition, new MoveDestinationChooser.Search(from, reason, isBetter), List.of(from));
        cause.ifPresent(
                found -> layout.markBlocked(partition, MoveBlockedReason.untilUnknown(MoveReason.RACKS, from, found)));
        return cause.isEmpty();
    }
}
