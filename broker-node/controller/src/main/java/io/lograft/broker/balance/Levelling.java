package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** Plans moves of replicas and preferred leaders from heavily to lightly loaded brokers, heaviest partition first. */
final class Levelling {
    private final Layout layout;
    private final MoveReason reason;
    private final List<PlannedBroker> takers;
    private final Wish wish;

    /** Decides whether a move between two brokers is allowed. */
    interface Wish {
        Wish ANY = (scale, from, to) -> true;

        boolean test(Scale scale, PlannedBroker from, PlannedBroker to);
    }

    Levelling(Layout layout, MoveReason reason, List<PlannedBroker> takers, Wish wish) {
        this.layout = layout;
        this.reason = reason;
        this.takers = takers;
        this.wish = wish;
    }

    /** Evens out the replicas without worsening the rack spread. Returns true if any replica moves. */
    boolean levelReplicas() {
        Scale scale = Scale.ofReplicas(layout, reason);
        return repeat(partition -> scale.weight(partition.asReplica()), partition -> moveReplica(scale, partition));
    }

    /** Evens out the preferred leaders. Returns true if any changes. */
    boolean levelLeaders() {
        Scale scale = Scale.ofLeaderships(layout, reason);
        return repeat(partition -> scale.weight(partition.asLeadership()), partition -> moveLeader(scale, partition));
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
        return partition.isWhole()
                && (reason == MoveReason.REBALANCE
                        || (!partition.isChanged()
                                && !partition.image().isPinned()
                                && !layout.situation().memory().isResting(partition.id())));
    }

    private boolean moveReplica(Scale scale, PlannedPartition partition) {
        BrokerLoad one = partition.asReplica();
        List<PlannedBroker> target = partition.target();
        double[] pressures = new double[target.size()];
        Arrays.setAll(pressures, place -> scale.pressure(target.get(place), one, -1));
        double bestGain = scale.gainMin(one);
        Runnable best = null;
        for (PlannedBroker to : takers) {
            if (layout.isBusy(to, partition) || target.contains(to)) {
                continue;
            }
            double pressure = scale.pressure(to, one, 1);
            for (int place = 0; place < pressures.length; place++) {
                PlannedBroker from = target.get(place);
                double gain = pressures[place] - pressure;
                if (gain > bestGain && Layout.RACKS.gain(target, from, to) >= 0 && wish.test(scale, from, to)) {
                    Optional<PlannedDisk> disk = layout.room(to, partition, reason);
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

    private boolean moveLeader(Scale scale, PlannedPartition partition) {
        BrokerLoad one = partition.asLeadership();
        PlannedBroker from = partition.target().getFirst();
        double pressureMax = scale.pressure(from, one, -1) - scale.gainMin(one);
        Optional<PlannedBroker> leader = partition.target().stream()
                .filter(to ->
                        scale.pressure(to, one, 1) < pressureMax && takers.contains(to) && wish.test(scale, from, to))
                .min(Comparator.comparingDouble(to -> scale.pressure(to, one, 1)));
        leader.ifPresent(to -> partition.prefer(to, reason));
        return leader.isPresent();
    }
}
