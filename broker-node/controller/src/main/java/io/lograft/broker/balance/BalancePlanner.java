package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Plans replica moves for the controller's healing rounds, for {@code cluster rebalance} and for {@code broker
 * decommission}.
 */
public final class BalancePlanner {
    /** For a plan that a command makes by itself. No broker is waited for, and the sizes of disks are not known. */
    private static final BalanceSettings OF_A_COMMAND =
            new BalanceSettings(BalanceSettings.Mode.OFF, 0, 100, Long.MAX_VALUE);

    private BalancePlanner() {}

    /** The moves that an operator's request needs, and the partitions that cannot be moved. */
    public record Plan(List<PlannedMove> moves, Map<MoveHoldup, List<TopicPartition>> holdups) {
        /** The partitions that stay for this cause, by name. */
        public List<TopicPartition> staying(MoveHoldup.Obstacle obstacle) {
            return holdups.entrySet().stream()
                    .filter(held -> held.getKey().obstacle() == obstacle)
                    .flatMap(held -> held.getValue().stream())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** Plans all moves that empty the retiring brokers of this image. */
    public static Plan decommission(ClusterImage image) {
        Layout layout = round(new Situation(image, OF_A_COMMAND, new BalanceMemory(0), 0), Layout.Pace.ALL_AT_ONCE);
        return new Plan(layout.moves(), layout.holdups());
    }

    /** Plans a rebalance for a cluster whose controller cannot do that, from what its brokers have told a client. */
    public static List<PlannedMove> rebalance(ClusterImage image, Map<BrokerId, BrokerReport> reports) {
        BalanceMemory memory = new BalanceMemory(0);
        reports.forEach((broker, report) -> memory.reported(broker, report, 0));
        return rebalance(new Situation(image, OF_A_COMMAND, memory, 0), 0);
    }

    /** All moves that spread replicas over the racks, and even out bytes, traffic, replicas and then leaders. */
    static List<PlannedMove> rebalance(Situation situation, long throttleBytesPerSecond) {
        Layout layout = new Layout(situation, Layout.Pace.ALL_AT_ONCE);
        RackRepair.plan(layout, MoveReason.REBALANCE);
        Levelling levelling = new Levelling(layout, MoveReason.REBALANCE, layout.takers(), Levelling.Wish.ANY);
        levelling.levelReplicas();
        levelling.levelLeaders();
        layout.partitions().stream()
                .filter(PlannedPartition::isChanged)
                .forEach(partition -> partition.throttle(throttleBytesPerSecond));
        return layout.moves();
    }

    /** One round of the controller. The more urgent steps come first, and use up the brokers' room for copies. */
    static Layout round(Situation situation, Layout.Pace pace) {
        Layout layout = new Layout(situation, pace);
        ReplicaHealing.plan(layout);
        if (!situation.settings().mode().heals() || situation.isListening()) {
            return layout;
        }
        DiskRelief.plan(layout);
        if (!Outage.isOn(layout)) {
            RackRepair.plan(layout, MoveReason.RACKS);
            LoadRebalance.plan(layout);
        }
        return layout;
    }
}
