package io.lograft.metadata.command;

import io.lograft.model.FlushMode;

/**
 * The values that a new topic gets if the request does not specify them. They come from the configuration of the broker
 * that received the request. The cluster's defaults for the minimum ISR and the flush mode, once it has some, override
 * those two.
 *
 * @param replicationFactor capped at the number of live brokers
 */
public record TopicDefaults(int partitionCount, int replicationFactor, int minInsyncReplicas, FlushMode flushMode) {
    /** The defaults of a configuration without these keys. A new cluster has another flush mode. */
    public static final TopicDefaults STANDARD = new TopicDefaults(1, 3, 2, FlushMode.COMMIT);
}
