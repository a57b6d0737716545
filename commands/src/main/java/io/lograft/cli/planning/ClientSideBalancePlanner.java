package io.lograft.cli.planning;

import io.lograft.broker.balance.BalancePlanner;
import io.lograft.broker.balance.MoveBlockedReason;
import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import java.util.List;

/** Finds out with the controller's planner whether brokers can be emptied. It ignores the capacity of disks. */
public final class ClientSideBalancePlanner {
    private ClientSideBalancePlanner() {}

    /**
     * What would keep brokers from being emptied.
     *
     * @param unplaced partitions that no other broker is free for
     * @param leaderless partitions that have no leader to copy from
     * @param candidates the brokers that may get replicas
     */
    public record Decommission(
            List<TopicPartition> unplaced, List<TopicPartition> leaderless, List<BrokerId> candidates) {}

    public static Decommission decommission(
            ClusterDescription cluster, List<TopicDescription> topics, List<Integer> retiring) {
        ClusterImage image = ClientSideClusterImageBuilder.of(cluster, topics, retiring);
        BalancePlanner.Plan plan = BalancePlanner.decommission(image);
        return new Decommission(
                plan.staying(MoveBlockedReason.Cause.NO_BROKER),
                plan.staying(MoveBlockedReason.Cause.NO_LEADER),
                image.replicaBrokers().stream()
                        .filter(BrokerImage::acceptsNewReplicas)
                        .map(BrokerImage::id)
                        .toList());
    }
}
