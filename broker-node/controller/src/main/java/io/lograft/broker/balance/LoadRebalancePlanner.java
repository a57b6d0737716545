package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.image.BrokerImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Plans the balancer's replica moves that fill new brokers and, in the balance mode {@code even}, that even out load.
 * Both kinds of move start at a large imbalance and stop at a small one, so a cluster near a threshold does not move
 * replicas forever.
 */
final class LoadRebalancePlanner {
    /** A broker counts as new if it lacks this part of its fair share of replicas or of bytes. */
    private static final double NEW_FRACTION = 0.5;

    private static final double BEGIN_FRACTION = 0.2;
    private static final double END_FRACTION = 0.1;

    private LoadRebalancePlanner() {}

    static void plan(PlannedClusterLayout layout) {
        LoadWeights weights = LoadWeights.ofReplicas(layout, MoveReason.NEW_BROKER);
        List<PlannedBroker> underfilled = layout.receivers().stream()
                .filter(broker -> layout.filling().contains(broker.id()) || isNew(layout, weights, broker))
                .toList();
        Optional<String> reasonToWait = reasonToWait(layout);
        if (reasonToWait.isPresent()) {
            underfilled.forEach(broker -> layout.notes()
                    .add("broker " + broker.id() + " waits for its share, because " + reasonToWait.get()));
            return;
        }
        fill(layout, underfilled);
        if (layout.settings().mode() == BalanceSettings.Mode.EVEN
                && layout.filling().isEmpty()) {
            evenOut(layout);
        }
    }

    /**
     * Returns true if a broker has so little that it should be filled. Missing bytes count only if moves could supply
     * them, since a few large partitions cannot be shared evenly. They do not count in mode {@code even}, which weighs
     * bytes against traffic, and which filling would keep undoing.
     */
    private static boolean isNew(PlannedClusterLayout layout, LoadWeights weights, PlannedBroker broker) {
        return weights.deviatesInCount(broker, -NEW_FRACTION)
                || (layout.settings().mode() != BalanceSettings.Mode.EVEN
                        && weights.deviates(broker, -NEW_FRACTION)
                        && weights.exceedsShare(broker, bytesToSpare(layout, broker), END_FRACTION));
    }

    /** The size of the replicas that could come from a broker which would still have clearly more bytes than this one. */
    private static double bytesToSpare(PlannedClusterLayout layout, PlannedBroker to) {
        return layout.partitions().stream()
                .filter(partition ->
                        !partition.image().isPinned() && !partition.target().contains(to))
                .filter(partition -> partition.target().stream()
                        .anyMatch(from -> PlannedClusterLayout.RACKS.gain(partition.target(), from, to) >= 0
                                && (from.replicas().bytes() - partition.sizeBytes()) / from.capacity()
                                        > (to.replicas().bytes() + END_FRACTION * partition.sizeBytes())
                                                / to.capacity()))
                .mapToDouble(PlannedPartition::sizeBytes)
                .sum();
    }

    /** Returns the reason, if any, why the current loads are too unsettled to plan with. */
    private static Optional<String> reasonToWait(PlannedClusterLayout layout) {
        for (PlannedPartition partition : layout.partitions()) {
            if (partition.isFullyInSync() && !partition.isChanged()) {
                continue;
            }
            for (PlannedPartition.Replica replica : partition.replicas()) {
                BrokerImage broker = replica.broker().image();
                if (replica.isArriving() && !partition.reason().isOptional()) {
                    return Optional.of("more urgent moves are under way");
                }
                if (!replica.isInSync()
                        && !replica.isArriving()
                        && !layout.input().isDead(broker)) {
                    return Optional.of("broker " + broker.id() + (broker.fenced() ? " is down" : " is out of sync"));
                }
            }
        }
        return Optional.empty();
    }

    private static void fill(PlannedClusterLayout layout, List<PlannedBroker> underfilled) {
        PlannerInput input = layout.input();
        layout.filling().retainAll(underfilled.stream().map(PlannedBroker::id).toList());
        List<PlannedBroker> ready = new ArrayList<>();
        for (PlannedBroker broker : underfilled) {
            if (!input.isSettled(broker.image())) {
                long fromMs = input.memory().unchangedSinceMs(broker.id())
                        + layout.settings().settleMs();
                layout.notes()
                        .add("broker " + broker.id() + " gets its share from " + MoveBlockedReason.time(fromMs)
                                + " on, if it stays up");
            } else if (!layout.filling().contains(broker.id())
                    && broker.diskFor(0, layout.settings().fillableShare()).isEmpty()) {
                layout.notes()
                        .add("broker " + broker.id()
                                + " has less than half of its share, but its disks are too full for more");
            } else if (broker.diskBytes() > 0 && !input.isInMaintenance(broker.image())) {
                ready.add(broker);
            }
        }
        if (ready.isEmpty()) {
            return;
        }
        BrokerLoadEqualizer equalizer =
                new BrokerLoadEqualizer(layout, MoveReason.NEW_BROKER, ready, BrokerLoadEqualizer.MoveFilter.ANY);
        equalizer.levelReplicas();
        if (ready.stream().noneMatch(PlannedBroker::isReceiving)) {
            equalizer.levelLeaders();
        }
        for (PlannedBroker broker : ready) {
            if (broker.isReceiving()) {
                layout.filling().add(broker.id());
            } else if (!layout.filling().remove(broker.id())) {
                layout.notes()
                        .add(
                                "broker " + broker.id() + " has less than half of its share, but no replica can move"
                                        + " there: they are pinned, have moved in the last hour, or do not fit its rack, its disks or its heap");
            }
        }
    }

    /** Evens out the load. Leaderships move first, because that copies no data. */
    private static void evenOut(PlannedClusterLayout layout) {
        BalancerObservations memory = layout.input().memory();
        long fromMs = memory.beganMs() + BalancerObservations.AVERAGE_MS;
        if (layout.input().nowMs() < fromMs) {
            layout.notes()
                    .add("the controller watches the load until " + MoveBlockedReason.time(fromMs)
                            + " before it evens it out");
            return;
        }
        MoveReason reason = MoveReason.UNEVEN_LOAD;
        if (isUneven(layout, LoadWeights.ofLeaderships(layout, reason))
                || isUneven(layout, LoadWeights.ofReplicas(layout, reason))) {
            memory.beginRebalance();
        }
        BrokerLoadEqualizer equalizer = new BrokerLoadEqualizer(
                layout,
                reason,
                layout.receivers(),
                (weights, from, to) -> weights.deviates(from, END_FRACTION) || weights.deviates(to, -END_FRACTION));
        if (memory.isRebalancing()
                && !equalizer.levelLeaders()
                && !equalizer.levelReplicas()
                && layout.receivers().stream().noneMatch(PlannedBroker::isReceiving)) {
            memory.endRebalance();
        }
    }

    private static boolean isUneven(PlannedClusterLayout layout, LoadWeights weights) {
        return layout.receivers().stream()
                .anyMatch(broker ->
                        weights.deviates(broker, BEGIN_FRACTION) || weights.deviates(broker, -BEGIN_FRACTION));
    }
}
