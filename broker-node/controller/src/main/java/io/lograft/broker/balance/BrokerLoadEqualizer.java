package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** Plans moves of replicas and preferred leaders from heavily to lightly loaded brokers, heaviest partition first. */
final class BrokerLoadEqualizer {
    private final PlannedClusterLayout layout;
    private final MoveReason reason;
    private final List<PlannedBroker> receivers;
    private final MoveFilter filter;

    /** Decides whether a move between two brokers is allowed. */
    interface MoveFilter {
        MoveFilter ANY = (weights, from, to) -> true;

        boolean test(LoadWeights weights, PlannedBroker from, PlannedBroker to);
    }

    BrokerLoadEqualizer(
            PlannedClusterLayout layout, MoveReason reason, List<PlannedBroker> receivers, MoveFilter filter) {
        this.layout = layout;
        this.reason = reason;
        this.receivers = receivers;
        this.filter = filter;
    }

    /** Evens out the replicas without worsening the rack spread. Returns true if any replica moves. */
    boolean levelReplicas() {
        LoadWeights weights = LoadWeights.ofReplicas(layout, reason);
        return repeat(partition -> weights.weight(partition.asReplica()), partition -> moveReplica(weights, partition));
    }

    /** Evens out the preferred leaders. Returns true if any changes. */
    boolean levelLeaders() {
        LoadWeights weights = LoadWeights.ofLeaderships(layout, reason);
        return repeat(
                partition -> weights.weight(partition.asLeadership()), partition -> moveLeader(weights, partition));
    }

    /** Improves one partition after the other, until none gets better. */
    private boolean repeat(ToDoubleFunction<PlannedPartition> weight, Predicate<PlannedPartition> improve) {
        // Ties are ordered by partition number, so that a new broker gets a part of each topic and not all of one.
        List<PlannedPartition> order = layout.partitions().stream()
                .filter(this::isMovable)
                .sorted(Comparator.comparingDouble(weight)
                        .reversed()
                        .thenComparingInt(partition -> partition.id().partition()))
                .toList();
        boolean hasChanged = false;
        boolean isBetter = true;
        while (isBetter) {
            isBetter = false;
            for (PlannedPartition partition : order) {
                isBetter |= improve.test(partition);
            }
            hasChanged |= isBetter;
        }
        return hasChanged;
    }

    private boolean isMovable(PlannedPartition partition) {
        return partition.isFullyInSync()
                && (reason == MoveReason.REBALANCE
                        || (!partition.isChanged()
                                && !partition.image().isPinned()
                                && !layout.input().memory().isInCooldown(partition.id())));
    }

    private boolean moveReplica(LoadWeights weights, PlannedPartition partition) {
        BrokerLoad one = partition.asReplica();
        List<PlannedBroker> target = partition.target();
        double[] pressures = new double[target.size()];
        Arrays.setAll(pressures, index -> weights.pressure(target.get(index), one, -1));
        double bestGain = weights.gainMin(one);
        Runnable best = null;
        for (PlannedBroker to : receivers) {
            if (layout.isBusy(to, partition) || target.contains(to)) {
                continue;
            }
            double pressure = weights.pressure(to, one, 1);
            for (int index = 0; index < pressures.length; index++) {
                PlannedBroker from = target.get(index);
                double gain = pressures[index] - pressure;
                if (gain > bestGain
                        && PlannedClusterLayout.RACKS.gain(target, from, to) >= 0
                        && filter.test(weights, from, to)) {
                    Optional<PlannedDiskUsage> disk = layout.room(to, partition, reason);
                    if (disk.isPresent()) {
                        bestGain = gain;
                        best = () -> partition.replace(from, to, disk.get(), reason);
                    }
                }
            }
        }
        if (best != null) {
            best.run();
        }
        return best != null;
    }

    private boolean moveLeader(LoadWeights weights, PlannedPartition partition) {
        BrokerLoad one = partition.asLeadership();
        PlannedBroker from = partition.target().getFirst();
        double pressureMax = weights.pressure(from, one, -1) - weights.gainMin(one);
        Optional<PlannedBroker> leader = partition.target().stream()
                .filter(to -> weights.pressure(to, one, 1) < pressureMax
                        && receivers.contains(to)
                        && filter.test(weights, from, to))
                .min(Comparator.comparingDouble(to -> weights.pressure(to, one, 1)));
        leader.ifPresent(to -> partition.prefer(to, reason));
        return leader.isPresent();
    }
}
