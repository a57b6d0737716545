package io.lograft.broker.app.member;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;

/** The replicas of a restarted broker that must catch up before the next broker may stop. */
final class LaggingReplicas {
    private LaggingReplicas() {}

    /** One line for people; empty if there are none. Walks over all partitions. */
    static String describe(ClusterImage image, BrokerId broker) {
        int count = 0;
        String first = "";
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (isAwaited(partition, broker)) {
                    first = count == 0 ? topic.name() + "-" + partition.partition() : first;
                    count++;
                }
            }
        }
        return count == 0 ? "" : Amount.present(count, "replica") + " not in sync yet, such as " + first;
    }

    /**
     * A replica without a leader cannot catch up, and the restart may be what brings the leader back. A replica that a
     * reassignment adds may take hours, and no write depends on it yet.
     */
    private static boolean isAwaited(PartitionImage partition, BrokerId broker) {
        return partition.hasLeader()
                && !partition.isr().contains(broker)
                && partition.formerReplicas().stream()
                        .anyMatch(replica -> replica.broker().equals(broker));
    }
}
