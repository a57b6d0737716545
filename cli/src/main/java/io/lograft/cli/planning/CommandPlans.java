package io.lograft.cli.planning;

import io.lograft.broker.balance.BalancePlanner;
import io.lograft.broker.balance.MoveHoldup;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * Plans decommissions and rebalances inside the CLI, with the controller's planner. These plans ignore disk capacity.
 */
public final class CommandPlans {
    private CommandPlans() {}

    /**
     * How brokers would be emptied.
     *
     * @param targets the new replicas of the partitions for which a place is found
     * @param unplaced partitions that no other broker is free for
     * @param leaderless partitions that have no leader to copy from
     * @param takers the brokers that may get replicas
     */
    public record Decommission(
            Map<TopicPartition, List<Integer>> targets,
            List<TopicPartition> unplaced,
            List<TopicPartition> leaderless,
            List<BrokerId> takers) {}

    public static Decommission decommission(
            ClusterDescription cluster, List<TopicDescription> topics, List<Integer> retiring) {
        ClusterImage image = DescribedImage.of(cluster, topics, retiring);
        BalancePlanner.Plan plan = BalancePlanner.decommission(image);
        return new Decommission(
                DescribedImage.targets(image, plan.moves()),
                plan.staying(MoveHoldup.Obstacle.NO_BROKER),
                plan.staying(MoveHoldup.Obstacle.NO_LEADER),
                image.replicaBrokers().stream()
                        .filter(BrokerImage::isAvailableForMore)
                        .map(BrokerImage::id)
                        .toList());
    }

    /** The new replicas of the partitions that a rebalance changes. */
    public static Map<TopicPartition, List<Integer>> rebalance(
            ClusterDescription cluster, List<TopicDescription> topics, Operations.ClusterLoad load) {
        ClusterImage image = DescribedImage.of(cluster, topics, List.of());
        return DescribedImage.targets(image, BalancePlanner.rebalance(image, DescribedImage.reports(image, load)));
    }
}
