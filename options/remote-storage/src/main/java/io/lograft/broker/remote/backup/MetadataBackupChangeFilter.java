package io.lograft.broker.remote.backup;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;

/**
 * Extracts the parts of the cluster metadata that are compared to decide whether a new metadata backup is needed.
 * Changes from leader elections and tiered storage uploads are left out, because no restore uses them.
 */
final class MetadataBackupChangeFilter {
    private MetadataBackupChangeFilter() {}

    /**
     * Returns the parts of the metadata whose change calls for a new backup, or an empty list if the cluster has
     * nothing to restore. A cluster with only schemas still needs a backup, because a restore finds the schemas through
     * the metadata.
     */
    static List<Object> of(ClusterImage image) {
        boolean isUnused = image.topics().stream().allMatch(TopicImage::internal)
                && image.topic(InternalTopic.SCHEMAS.topicName()).isEmpty()
                && image.remote().deletedTopics().isEmpty()
                && image.access().isEmpty();
        List<Object> digest = new ArrayList<>();
        for (MetadataRecord record : isUnused ? List.<MetadataRecord>of() : image.toRecords()) {
            switch (record) {
                // A probe's topic is gone in a moment, and must not displace one of the kept backups.
                case MetadataRecord.TopicRecord topic when isProbe(image, topic.id()) -> {}
                case MetadataRecord.PartitionRecord partition
                when isProbe(image, partition.id().topic()) -> {}
                case MetadataRecord.PartitionRecord partition -> digest.add(partition.replicas());
                case MetadataRecord.BrokerRecord broker ->
                    digest.add(List.of(
                            broker.id(), broker.address(), broker.directories().usable()));
                case MetadataRecord.RemoteLogRecord log -> {
                    // The store does not show that a partition has given up its objects until they are swept.
                    if (!log.hasManifest()) {
                        digest.add(log);
                    }
                }
                case MetadataRecord.ProducerIdsRecord ids -> {}
                default -> digest.add(record);
            }
        }
        return digest;
    }

    private static boolean isProbe(ClusterImage image, TopicId id) {
        return image.topic(id).filter(TopicImage::isProbe).isPresent();
    }
}
