package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.service.CommandBatch;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.TimedSubmitter;

/** Begins the batch of commands for a request about many topics. Safe for use by several threads. */
public record RequestBatches(KafkaCluster cluster, TimedSubmitter controller, ProduceLimits limits) {

    /** {@code timeoutMs}: as the request names it; the broker's default holds if it is not positive. */
    CommandBatch begin(int timeoutMs) {
        return new CommandBatch(cluster.image(), controller.within(limits.timeoutMs(timeoutMs)));
    }
}
