package io.lograft.metadata.image;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;

/**
 * Recognizes the unclean epoch that a restore without loss has left, so that it is not shown as a possible loss. Such a
 * restore skips one leader epoch, the same in all partitions, and stores it as their last unclean one. Pure.
 *
 * <p>The metadata do not name that epoch, so it is inferred. Unclean elections look the same if all partitions of a
 * restored topic had one, their leader epochs have changed since, and no record of the lowest unclean epoch is in remote
 * storage. So use the result only for what people read, and never for replication.
 */
public final class LosslessRestoreEpoch {
    private LosslessRestoreEpoch() {}

    /** Returns the partitions whose last unclean epoch is the one that a restore without loss has skipped. */
    public static List<PartitionImage> partitionsOf(ClusterImage image, TopicImage topic) {
        boolean isRestoredWithoutLoss = topic.growth().resumedMs() > 0 && topic.restoredEpoch() == 0;
        if (!isRestoredWithoutLoss) {
            return List.of();
        }
        List<PartitionImage> restored = restoredPartitions(topic);
        int lowest = restored.stream()
                .mapToInt(PartitionImage::lastUncleanEpoch)
                .min()
                .orElse(-1);
        if (lowest < 0 || restored.stream().anyMatch(partition -> wasUsed(image, topic, partition, lowest))) {
            return List.of();
        }
        return restored.stream()
                .filter(partition -> partition.lastUncleanEpoch() == lowest)
                .toList();
    }

    private static List<PartitionImage> restoredPartitions(TopicImage topic) {
        int count = topic.growth().partitionsAddedMs().entrySet().stream()
                .filter(added -> added.getValue() > topic.growth().resumedMs())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(topic.partitions().size());
        return topic.partitions().stream().limit(count).toList();
    }

    /** Returns true if the partition shows that the topic has not skipped this leader epoch. */
    private static boolean wasUsed(ClusterImage image, TopicImage topic, PartitionImage partition, int epoch) {
        return partition.leaderEpoch() <= epoch
                || image.remote().log(new PartitionId(topic.id(), partition.partition())).extent().epochs().stream()
                        .anyMatch(start -> start.epoch() == epoch);
    }
}
