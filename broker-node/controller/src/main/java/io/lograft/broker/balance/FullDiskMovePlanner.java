package io.lograft.broker.balance;

import io.lograft.broker.balance.MoveBlockedReason.Cause;
import io.lograft.broker.balance.PlannedPartition.Replica;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MoveReason;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Plans moves of replicas off nearly full disks, largest first. It prefers another disk of the same broker. */
final class FullDiskMovePlanner {
    /** If replicas take less of a disk than this, other files have filled it, and moves would not help. */
    private static final double REPLICA_SHARE_MIN = 0.01;

    private final PlannedClusterLayout layout;
    private final PlannedBroker broker;
    private final PlannedDiskUsage disk;

    private FullDiskMovePlanner(PlannedClusterLayout layout, PlannedBroker broker, PlannedDiskUsage disk) {
        this.layout = layout;
        this.broker = broker;
        this.disk = disk;
    }

    static void plan(PlannedClusterLayout layout) {
        Set<DirectoryId> relieved = layout.input().memory().relieved();
        Set<DirectoryId> before = Set.copyOf(relieved);
        relieved.clear();
        for (PlannedBroker broker : layout.brokers()) {
            for (PlannedDiskUsage disk : broker.disks()) {
                double limit = before.contains(disk.id())
                        ? layout.settings().relievedShare()
                        : layout.settings().fullShare();
                if (broker.image().isAvailable()
                        && disk.settledShare() > limit
                        && disk.replicaShare() >= REPLICA_SHARE_MIN) {
                    relieved.add(disk.id());
                    new FullDiskMovePlanner(layout, broker, disk).relieve();
                }
            }
        }
    }

    private void relieve() {
        List<PlannedPartition> largestFirst = layout.partitions().stream()
                .filter(partition -> !partition.isMoving() && !partition.isChanged() && partition.sizeBytes() > 0)
                .filter(partition ->
                        partition.replica(broker).map(Replica::disk).equals(Optional.of(disk)))
                .sorted(Comparator.comparingLong(PlannedPartition::sizeBytes).reversed())
                .toList();
        if (broker.report().isMovingBetweenDisks() || moveWithinBroker(largestFirst)) {
            return;
        }
        Map<PlannedPartition, Cause> staying = new LinkedHashMap<>();
        for (PlannedPartition partition : largestFirst) {
            moveAway(partition).ifPresent(cause -> staying.put(partition, cause));
            if (disk.settledShare() <= layout.settings().relievedShare()) {
                return;
            }
        }
        staying.forEach((partition, cause) ->
                layout.markBlocked(partition, MoveBlockedReason.untilUnknown(MoveReason.FULL_DISK, broker, cause)));
    }

    /**
     * Plans at most one move to another disk of this broker, which copies one replica at a time. Returns true if it
     * did.
     */
    private boolean moveWithinBroker(List<PlannedPartition> largestFirst) {
        for (PlannedPartition partition : largestFirst) {
            Optional<PlannedDiskUsage> other = broker.diskFor(
                            partition.sizeBytes(), layout.settings().relievedShare())
                    .filter(PlannedDiskUsage::isKnown);
            if (other.isPresent()) {
                other.get().expect(partition.sizeBytes());
                layout.diskMoves()
                        .add(new BalanceEffect.MoveToDisk(
                                partition.name(), broker.id(), other.get().id()));
                return true;
            }
        }
        return false;
    }

    private Optional<Cause> moveAway(PlannedPartition partition) {
        if (partition.image().isPinned()) {
            return Optional.of(Cause.PINNED);
        }
        if (!partition.image().hasLeader()
                || partition.replicas().stream()
                        .anyMatch(replica ->
                                !replica.isInSync() && !replica.broker().equals(broker))) {
            return Optional.of(Cause.OUT_OF_SYNC);
        }
        // Only a disk that is about to run full is worth a worse spread over the racks.
        boolean isUrgent = disk.settledShare() > layout.settings().healingShare();
        Predicate<PlannedBroker> isAllowed =
                to -> isUrgent || PlannedClusterLayout.RACKS.gain(partition.target(), broker, to) >= 0;
        return MoveDestinationChooser.move(
                layout,
                partition,
                new MoveDestinationChooser.Search(broker, MoveReason.FULL_DISK, isAllowed),
                List.of(broker));
    }
}
