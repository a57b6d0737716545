package io.lograft.broker.balance;

import io.lograft.broker.balance.MoveBlockedReason.Cause;
import io.lograft.broker.balance.PlannedPartition.Origin;
import io.lograft.broker.balance.PlannedPartition.Replica;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Plans the reassignments that replace replicas on dead brokers, dead disks and brokers that are being decommissioned
 * or replaced. It also keeps reassignments that the controller started from getting stuck. It works without the
 * brokers' load reports. Partitions with the smallest ISR come first.
 *
 * <p>It never drops an in-sync replica. Such a replica is dropped only when a reassignment completes, with all target
 * replicas in sync.
 */
final class ReplicaReplacementPlanner {
    private final PlannedClusterLayout layout;
    private final PlannerInput input;
    private final boolean isOutage;

    private ReplicaReplacementPlanner(PlannedClusterLayout layout) {
        this.layout = layout;
        this.input = layout.input();
        this.isOutage = NetworkOutageDetector.isOutage(layout);
    }

    static void plan(PlannedClusterLayout layout) {
        ReplicaReplacementPlanner healing = new ReplicaReplacementPlanner(layout);
        if (healing.isOutage) {
            healing.input.memory().sawOutage(healing.input.nowMs());
        }
        layout.partitions().stream()
                .filter(partition -> !partition.isFullyInSync() || isLeftByRetiring(partition))
                .sorted(Comparator.comparingInt(
                        partition -> partition.image().isr().size()))
                .forEach(healing::heal);
    }

    private static boolean isLeftByRetiring(PlannedPartition partition) {
        for (Replica replica : partition.replicas()) {
            if (replica.broker().image().isRetiring()) {
                return true;
            }
        }
        return false;
    }

    private void heal(PlannedPartition partition) {
        if (isOwnMove(partition) && isNeedless(partition)) {
            partition.cancel();
            return;
        }
        Map<PlannedBroker, MoveReason> leaving = new LinkedHashMap<>();
        for (PlannedBroker broker : partition.target()) {
            Replica replica = partition.replica(broker).orElseThrow();
            need(partition, replica)
                    .ifPresent(need -> blockedReason(partition, replica, need)
                            .ifPresentOrElse(
                                    blockedReason -> layout.markBlocked(partition, blockedReason),
                                    () -> leaving.put(broker, need)));
        }
        leaving.forEach((broker, need) -> replace(partition, broker, need, List.copyOf(leaving.keySet()))
                .ifPresent(
                        cause -> layout.markBlocked(partition, MoveBlockedReason.untilUnknown(need, broker, cause))));
        followThrottle(partition);
    }

    private static boolean isOwnMove(PlannedPartition partition) {
        return partition.isMoving() && partition.reason() != MoveReason.OPERATOR;
    }

    /**
     * Returns true if the partition's move is no longer worthwhile: it is optional and stuck, or it is a repair whose
     * cause has gone before it is half done.
     */
    private boolean isNeedless(PlannedPartition partition) {
        List<Replica> added = partition.replicas().stream()
                .filter(replica -> replica.origin() == Origin.ADDED)
                .toList();
        if (added.stream().anyMatch(Replica::isInSync)
                || partition.target().size() != partition.image().formerReplicaCount()) {
            return false;
        }
        boolean isStuck = added.stream().anyMatch(replica -> isStuck(partition, replica));
        if (partition.reason().isOptional()) {
            return isStuck;
        }
        boolean isCauseGone = partition.replicas().stream()
                .filter(replica -> !partition.target().contains(replica.broker()))
                .allMatch(replica ->
                        replica.isInSync() && !replica.broker().image().isRetiring());
        return isCauseGone
                && (isStuck || added.stream().anyMatch(replica -> 2 * replica.bytes() < partition.sizeBytes()));
    }

    /** Returns true if the added replica will not get in sync soon. A mere restart of its broker does not count. */
    private boolean isStuck(PlannedPartition partition, Replica added) {
        BrokerImage broker = added.broker().image();
        if (broker.isRetiring() || added.disk().peakShare(0) > layout.settings().abandonShare(partition.reason())) {
            return true;
        }
        return broker.isAvailable()
                ? !broker.isAvailable(added.disk().id())
                        || (!added.isInSync()
                                && input.staysSick(broker, added.disk().id()))
                : input.isSettled(broker);
    }

    /** Why a replica of the target may have to be replaced. */
    private Optional<MoveReason> need(PlannedPartition partition, Replica replica) {
        BrokerImage broker = replica.broker().image();
        if (replica.origin() == Origin.ADDED) {
            return replica.isArriving() && isStuck(partition, replica)
                    ? Optional.of(partition.reason())
                    : Optional.empty();
        }
        if (broker.isRetiring()) {
            return Optional.of(MoveReason.DECOMMISSION);
        }
        if (broker.fenced()) {
            return Optional.of(MoveReason.DEAD_BROKER);
        }
        return broker.directories().isOffline(replica.disk().id())
                ? Optional.of(MoveReason.DEAD_DISK)
                : Optional.empty();
    }

    /** Returns what prevents replacing the replica now, if anything. A decommission is never delayed. */
    private Optional<MoveBlockedReason> blockedReason(PlannedPartition partition, Replica replica, MoveReason need) {
        PlannedBroker broker = replica.broker();
        boolean isOperatorsMove = partition.isMoving() && !isOwnMove(partition);
        if (replica.origin() == Origin.ADDED) {
            return isOperatorsMove && !isLeftByRetiring(partition)
                    ? Optional.of(MoveBlockedReason.untilUnknown(need, broker, Cause.OPERATORS_MOVE))
                    : Optional.empty();
        }
        if (need == MoveReason.DECOMMISSION) {
            return Optional.empty();
        }
        if (!layout.settings().mode().heals()) {
            return Optional.of(MoveBlockedReason.untilUnknown(need, broker, Cause.MODE));
        }
        long deadAtMs = need == MoveReason.DEAD_BROKER
                ? input.deadAtMs(broker.image())
                : input.deadAtMs(broker.image(), replica.disk().id());
        if (input.nowMs() < deadAtMs) {
            Cause cause = input.isInMaintenance(broker.image()) ? Cause.MAINTENANCE : Cause.NOT_DEAD_YET;
            return Optional.of(new MoveBlockedReason(need, broker.id(), cause, deadAtMs));
        }
        if (input.isInGracePeriod()) {
            return Optional.of(new MoveBlockedReason(need, broker.id(), Cause.LISTENING, input.gracePeriodEndMs()));
        }
        if (isOperatorsMove) {
            return Optional.of(MoveBlockedReason.untilUnknown(need, broker, Cause.OPERATORS_MOVE));
        }
        if (partition.topic().isBelowMinimum(partition.image())) {
            return Optional.empty();
        }
        if (isOutage) {
            return Optional.of(MoveBlockedReason.untilUnknown(need, broker, Cause.OUTAGE));
        }
        return input.nowMs() < input.recoveringUntilMs()
                ? Optional.of(new MoveBlockedReason(need, broker.id(), Cause.NOT_DEAD_YET, input.recoveringUntilMs()))
                : Optional.empty();
    }

    private Optional<Cause> replace(
            PlannedPartition partition, PlannedBroker from, MoveReason need, List<PlannedBroker> leaving) {
        if (!partition.image().hasLeader()) {
            return Optional.of(
                    MoveDestinationChooser.free(layout, partition).isEmpty() ? Cause.NO_BROKER : Cause.NO_LEADER);
        }
        // A running move keeps its owner, and its reason unless the new one is more urgent.
        boolean keepsReason = (partition.isMoving() || partition.isChanged())
                && !partition.reason().isOptional();
        MoveReason reason = keepsReason ? partition.reason() : need;
        return MoveDestinationChooser.move(
                layout, partition, new MoveDestinationChooser.Search(from, reason, broker -> true), leaving);
    }

    /** The moves of a decommission have the throttle of its order, which an operator may change meanwhile. */
    private static void followThrottle(PlannedPartition partition) {
        if (partition.reason() == MoveReason.DECOMMISSION) {
            partition.replicas().stream()
                    .flatMap(replica -> replica.broker().image().healing().retirement().stream())
                    .findFirst()
                    .map(Retirement::throttleBytesPerSecond)
                    .filter(rate -> rate != partition.throttleBytesPerSecond())
                    .ifPresent(partition::throttle);
        }
    }
}
