package io.lograft.client.transport.queue;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The internal configuration of an SDK queue worker.
 *
 * @param metadataIndex how far a broker must have applied the metadata log to be sure to know the queue's settings
 * @param keepsLeases true if the worker does not join the group, and its leases (acquisition locks) remain after the
 *     worker is closed
 */
public record ClientQueueWorkerSettings(
        String queue,
        String member,
        String clientId,
        List<String> topics,
        long metadataIndex,
        int recordsMax,
        boolean keepsLeases,
        Memory memory) {

    /** Limits the batches that the worker holds. The limit may change while the worker runs. */
    public record Memory(LongPredicate tryTake, LongConsumer release, LongSupplier bytesMax) {}
}
