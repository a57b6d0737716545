package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.TimedMetadataCommandSubmitter;
import io.lograft.broker.service.TopicCommandBatch;

/** Creates the batch in which the metadata commands of one Kafka admin request go to the controller. Thread-safe. */
public record MetadataCommandBatchFactory(
        KafkaMetadataView cluster, TimedMetadataCommandSubmitter controller, ProduceLimits limits) {

    /** Starts a batch with the request's timeout, or with the broker's default if {@code timeoutMs} is not positive. */
    TopicCommandBatch begin(int timeoutMs) {
        return new TopicCommandBatch(cluster.image(), controller.within(limits.timeoutMs(timeoutMs)));
    }
}
