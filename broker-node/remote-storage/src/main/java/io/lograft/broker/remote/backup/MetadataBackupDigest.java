package io.lograft.broker.remote.backup;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import java.util.ArrayList;
import java.util.List;

/**
 * Extracts the parts of the cluster metadata whose change calls for a new backup. Elections and uploads are ignored,
 * because no restore uses them.
 */
final class MetadataBackupDigest {
    private MetadataBackupDigest() {}

    /** Empty for a cluster that has nothing to restore. A restore finds the schemas only through the metadata. */
    static List<Object> of(ClusterImage image) {
        boolean isUnused = image.topics().stream().allMatch(TopicImage::internal)
                && image.topic(InternalTopic.SCHEMAS.topicName()).isEmpty()
                && image.remote().deletedTopics().isEmpty()
                && image.access().isEmpty();
        List<Object> digest = new ArrayList<>();
        for (MetadataRecord record : isUnused ? List.<MetadataRecord>of() : image.toRecords()) {
            switch (record) {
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
}
