package io.lograft.metadata.control;

import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the partitions that their preferred replica could lead but does not.
 */
public final class PreferredLeaderElector {
    private PreferredLeaderElector() {}

    /** The partitions that the first replica in assignment could lead now and does not, by that replica's broker. */
    public static Map<BrokerId, List<PartitionId>> misplaced(ClusterImage image) {
        Map<BrokerId, List<PartitionId>> misplaced = new TreeMap<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (isMisplaced(image, partition)) {
                    misplaced
                            .computeIfAbsent(partition.replicas().get(0).broker(), first -> new ArrayList<>())
                            .add(new PartitionId(topic.id(), partition.partition()));
                }
            }
        }
        return misplaced;
    }

    private static boolean isUsable(LeaderAndIsrSelector choice, ReplicaAssignment replica) {
        return choice.isLive(replica) && choice.canTakeWrites(replica);
    }

    /**
     * Returns true if the preferred replica could lead now, and the current leader is another replica that is no
     * healthier.
     */
    static boolean isMisplaced(ClusterImage image, PartitionImage partition) {
        ReplicaAssignment preferred = partition.replicas().get(0);
        BrokerId broker = preferred.broker();
        return partition.hasLeader()
                && !partition.isLedBy(broker)
                && partition.isr().contains(broker)
                && image.broker(broker).map(BrokerImage::isAvailable).orElse(false)
                && isUsable(new LeaderAndIsrSelector(image), preferred)
                && !new SickReplicaPolicy(image, partition).isSickerThanLeader(broker);
    }
}
