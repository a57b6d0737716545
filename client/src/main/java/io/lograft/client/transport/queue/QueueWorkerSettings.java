package io.lograft.client.transport.queue;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The internal configuration of a queue worker.
 *
 * @param metadataIndex a metadata index that includes the queue's settings
 * @param keepsLeases its leases outlive it, and it does not join the group
 */
public record QueueWorkerSettings(
        String queue,
        String member,
        String clientId,
        List<String> topics,
        long metadataIndex,
        int recordsMax,
        boolean keepsLeases,
        Memory memory) {

    /** Limits the batches that the worker holds. */
    public record Memory(LongPredicate tryTake, LongConsumer release, long bytesMax) {}
}
