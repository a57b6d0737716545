package io.lograft.broker.service;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;

/** Tells from the metadata whether topics depend on remote storage. */
public final class RemoteStorageUse {
    private RemoteStorageUse() {}

    /** Returns true if a topic that is not deleted uses remote storage. */
    public static boolean isUsed(ClusterImage image) {
        return image.topics().stream().anyMatch(topic -> usesStore(image, topic));
    }

    /** Returns true if the cluster has used remote storage, or was about to. Deleted topics count too. */
    public static boolean hasBegun(ClusterImage image) {
        return image.remote().logs().stream().anyMatch(RemoteLogRecord::hasManifest)
                || image.hostedTopics().stream().anyMatch(RemoteStorageUse::isUploading);
    }

    public static boolean usesStore(ClusterImage image, TopicImage topic) {
        return isUploading(topic) || image.remote().logs(topic.id()).stream().anyMatch(RemoteLogRecord::hasManifest);
    }

    public static boolean isUploading(TopicImage topic) {
        return TopicTieredStorageConfig.of(topic.configs()).mode() == TopicTieredStorageConfig.Mode.COPY;
    }
}
