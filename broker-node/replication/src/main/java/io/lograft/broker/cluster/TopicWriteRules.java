package io.lograft.broker.cluster;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import java.util.Optional;

/**
 * What a topic demands of new records, for a broker that checks them before it sends them to their leaders.
 *
 * @param internalTopic present if only coordinators write the topic
 * @param retentionMs how long a record is kept; negative if it is not deleted for its age
 * @param usesAppendTime true if retention counts from the write instead of the record's timestamp
 */
public record TopicWriteRules(
        int partitionCount,
        Optional<InternalTopic> internalTopic,
        ProduceRules produce,
        long retentionMs,
        boolean usesAppendTime) {

    /** Derives the rules as the preferred leader of the first partition would, if it had these defaults. */
    public static TopicWriteRules of(ClusterImage image, TopicImage topic, ReplicaDefaults defaults) {
        BrokerId leader = topic.partitions().getFirst().replicas().getFirst().broker();
        TopicReplicaSettings settings = TopicReplicaSettings.of(image, topic, leader, defaults);
        LogConfig log = settings.log();
        return new TopicWriteRules(
                topic.partitions().size(),
                topic.internalTopic(),
                settings.produce(),
                log.cleanup().deletes() ? log.cleanup().retention().ms() : -1,
                log.timestamps() == LogConfig.Timestamps.LOG_APPEND_TIME);
    }
}
