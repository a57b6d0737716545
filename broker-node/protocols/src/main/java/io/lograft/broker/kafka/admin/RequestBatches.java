package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.service.CommandBatch;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.TimedSubmitter;

/** Creates the batch in which the metadata commands of one Kafka admin request go to the controller. Thread-safe. */
public record RequestBatches(KafkaCluster cluster, TimedSubmitter controller, ProduceLimits limits) {

    /** Starts a batch with the request's timeout, or with the broker's default if {@code timeoutMs} is not positive. */
    CommandBatch begin(int timeoutMs) {
        return new CommandBatch(cluster.image(), controller.within(limits.timeoutMs(timeoutMs)));
    }
}
