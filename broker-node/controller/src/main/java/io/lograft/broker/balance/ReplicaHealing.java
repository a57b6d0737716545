package io.lograft.broker.balance;

import io.lograft.broker.balance.MoveHoldup.Obstacle;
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
 * Replaces the replicas of dead brokers, dead disks and retiring brokers, and keeps the controller's own moves from
 * getting stuck. It needs no report. The partitions with the fewest replicas in sync come first.
 *
 * <p>It never drops a replica that is in sync. Only the end of a move does that, when its whole target is in sync.
 */
final class ReplicaHealing {
    private final Layout layout;
    private final Situation situation;
    private final boolean isOutage;

    private ReplicaHealing(Layout layout) {
        this.layout = layout;
        this.situation = layout.situation();
        this.isOutage = Outage.isOn(layout);
    }

    static void plan(Layout layout) {
        ReplicaHealing healing = new ReplicaHealing(layout);
        if (healing.isOutage) {
            healing.situation.memory().sawOutage(healing.situation.nowMs());
        }
        layout.partitions().stream()
                .filter(partition -> !partition.isWhole() || isLeftByRetiring(partition))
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
                    .ifPresent(need -> brake(partition, replica, need)
                            .ifPresentOrElse(
                                    holdup -> layout.holdUp(partition, holdup), () -> leaving.put(broker, need)));
        }
        leaving.forEach((broker, need) -> replace(partition, broker, need, List.copyOf(leaving.keySet()))
                .ifPresent(obstacle -> layout.holdUp(partition, new MoveHoldup(need, broker, obstacle))));
        followThrottle(partition);
    }

    private static boolean isOwnMove(PlannedPartition partition) {
        return partition.isMoving() && partition.reason() != MoveReason.OPERATOR;
    }

    /** True for an optional move that is stuck, and for a repair whose cause is gone before it is half done. */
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

    /** True if a new replica will not get in sync soon. A restart of its broker is no reason to copy elsewhere. */
    private boolean isStuck(PlannedPartition partition, Replica added) {
        BrokerImage broker = added.broker().image();
        if (broker.isRetiring() || added.disk().peakShare(0) > layout.settings().abandonShare(partition.reason())) {
            return true;
        }
        return broker.isAvailable()
                ? !broker.isAvailable(added.disk().id())
                        || (!added.isInSync()
                                && situation.staysSick(broker, added.disk().id()))
                : situation.isSettled(broker);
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
    private Optional<MoveHoldup> brake(PlannedPartition partition, Replica replica, MoveReason need) {
        PlannedBroker broker = replica.broker();
        boolean isOperatorsMove = partition.isMoving() && !isOwnMove(partition);
        if (replica.origin() == Origin.ADDED) {
            return isOperatorsMove && !isLeftByRetiring(partition)
                    ? Optional.of(new MoveHoldup(need, broker, Obstacle.OPERATORS_MOVE))
                    : Optional.empty();
        }
        if (need == MoveReason.DECOMMISSION) {
            return Optional.empty();
        }
        if (!layout.settings().mode().heals()) {
            return Optional.of(new MoveHoldup(need, broker, Obstacle.MODE));
        }
        long deadAtMs = need == MoveReason.DEAD_BROKER
                ? situation.deadAtMs(broker.image())
                : situation.deadAtMs(broker.image(), replica.disk().id());
        if (situation.nowMs() < deadAtMs) {
            Obstacle obstacle =
                    situation.isInMaintenance(broker.image()) ? Obstacle.MAINTENANCE : Obstacle.NOT_DEAD_YET;
            return Optional.of(new MoveHoldup(need, broker.id(), obstacle, deadAtMs));
        }
        if (situation.isListening()) {
            return Optional.of(new MoveHoldup(need, broker.id(), Obstacle.LISTENING, situation.listeningUntilMs()));
        }
        if (isOperatorsMove) {
            return Optional.of(new MoveHoldup(need, broker, Obstacle.OPERATORS_MOVE));
        }
        if (partition.topic().isBelowMinimum(partition.image())) {
            return Optional.empty();
        }
        if (isOutage) {
            return Optional.of(new MoveHoldup(need, broker, Obstacle.OUTAGE));
        }
        return situation.nowMs() < situation.recoveringUntilMs()
                ? Optional.of(new MoveHoldup(need, broker.id(), Obstacle.NOT_DEAD_YET, situation.recoveringUntilMs()))
                : Optional.empty();
    }

    private Optional<Obstacle> replace(
            PlannedPartition partition, PlannedBroker from, MoveReason need, List<PlannedBroker> leaving) {
        if (!partition.image().hasLeader()) {
            return Optional.of(
                    Destinations.free(layout, partition).isEmpty() ? Obstacle.NO_BROKER : Obstacle.NO_LEADER);
        }
        // A running move keeps its owner, and its reason unless the new one is more urgent.
        boolean keepsReason = (partition.isMoving() || partition.isChanged())
                && !partition.reason().isOptional();
        MoveReason reason = keepsReason ? partition.reason() : need;
        return Destinations.move(layout, partition, new Destinations.Search(from, reason, broker -> true), leaving);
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
