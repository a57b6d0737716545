package io.lograft.cli.planning;

import io.lograft.broker.balance.BalancePlanner;
import io.lograft.broker.balance.MoveBlockedReason;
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
public final class ClientSideBalancePlanner {
    private ClientSideBalancePlanner() {}

    /**
     * How brokers would be emptied.
     *
     * @param targets the new replicas of the partitions for which a place is found
     * @param unplaced partitions that no other broker is free for
     * @param leaderless partitions that have no leader to copy from
     * @param candidates the brokers that may get replicas
     */
    public record Decommission(
            Map<TopicPartition, List<Integer>> targets,
            List<TopicPartition> unplaced,
            List<TopicPartition> leaderless,
            List<BrokerId> candidates) {}

    public static Decommission decommission(
            ClusterDescription cluster, List<TopicDescription> topics, List<Integer> retiring) {
        ClusterImage image = ClientSideClusterImageBuilder.of(cluster, topics, retiring);
        BalancePlanner.Plan plan = BalancePlanner.decommission(image);
        return new Decommission(
                ClientSideClusterImageBuilder.targets(image, plan.moves()),
                plan.staying(MoveBlockedReason.Cause.NO_BROKER),
                plan.staying(MoveBlockedReason.Cause.NO_LEADER),
                image.replicaBrokers().stream()
                        .filter(BrokerImage::acceptsNewReplicas)
                        .map(BrokerImage::id)
                        .toList());
    }

    /** The new replicas of the partitions that a rebalance changes. */
    public static Map<TopicPartition, List<Integer>> rebalance(
            ClusterDescription cluster, List<TopicDescription> topics, Operations.ClusterLoad load) {
        ClusterImage image = ClientSideClusterImageBuilder.of(cluster, topics, List.of());
        return ClientSideClusterImageBuilder.targets(
                image, BalancePlanner.rebalance(image, ClientSideClusterImageBuilder.reports(image, load)));
    }
}
