package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Plans replica moves for {@code cluster rebalance}, for {@code broker decommission}, and for healing, in which the
 * controller replaces lost replicas, relieves full disks and fills new brokers.
 */
public final class BalancePlanner {
    /** For a plan that a command makes by itself. No broker is waited for, and the sizes of disks are not known. */
    private static final BalanceSettings OF_A_COMMAND =
            new BalanceSettings(BalanceSettings.Mode.OFF, 0, 100, Long.MAX_VALUE);

    private BalancePlanner() {}

    /** The partitions that an operator's request cannot move. */
    public record Plan(Map<MoveBlockedReason, List<TopicPartition>> blocked) {
        /** The partitions that stay for this cause, by name. */
        public List<TopicPartition> staying(MoveBlockedReason.Cause cause) {
            return blocked.entrySet().stream()
                    .filter(held -> held.getKey().cause() == cause)
                    .flatMap(held -> held.getValue().stream())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** Finds what keeps the retiring brokers of this image from being emptied. */
    public static Plan decommission(ClusterImage image) {
        PlannedClusterLayout layout = round(
                new PlannerInput(image, OF_A_COMMAND, new BalancerObservations(0), 0),
                PlannedClusterLayout.MoveLimit.ALL_AT_ONCE);
        return new Plan(layout.blocked());
    }

    /** All moves that spread replicas over the racks, and even out bytes, traffic, replicas and then leaders. */
    static List<PlannedMove> rebalance(PlannerInput input, long throttleBytesPerSecond) {
        PlannedClusterLayout layout = new PlannedClusterLayout(input, PlannedClusterLayout.MoveLimit.ALL_AT_ONCE);
        RackSpreadPlanner.plan(layout, MoveReason.REBALANCE);
        BrokerLoadEqualizer equalizer = new BrokerLoadEqualizer(
                layout, MoveReason.REBALANCE, layout.receivers(), BrokerLoadEqualizer.MoveFilter.ANY);
        equalizer.levelReplicas();
        equalizer.levelLeaders();
        layout.partitions().stream()
                .filter(PlannedPartition::isChanged)
                .forEach(partition -> partition.throttle(throttleBytesPerSecond));
        return layout.moves();
    }

    /** One round of the controller. The more urgent steps come first, and use up the brokers' room for copies. */
    static PlannedClusterLayout round(PlannerInput input, PlannedClusterLayout.MoveLimit moveLimit) {
        PlannedClusterLayout layout = new PlannedClusterLayout(input, moveLimit);
        ReplicaReplacementPlanner.plan(layout);
        if (!input.settings().mode().heals() || input.isInGracePeriod()) {
            return layout;
        }
        FullDiskMovePlanner.plan(layout);
        if (!NetworkOutageDetector.isOutage(layout)) {
            RackSpreadPlanner.plan(layout, MoveReason.RACKS);
            LoadRebalancePlanner.plan(layout);
        }
        return layout;
    }
}
