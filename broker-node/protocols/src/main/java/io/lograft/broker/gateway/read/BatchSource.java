package io.lograft.broker.gateway.read;

import io.lograft.broker.budget.Tenant;
import io.lograft.client.LograftException;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Fetches whole batches of a partition, whichever broker has it. Thread-safe. */
public interface BatchSource {
    /** How often a waiting fetch asks whether it may wait longer. */
    long CHECK_INTERVAL_MS = 200;

    /**
     * What to fetch.
     *
     * @param bytesMax the limit for all batches together, which only the first may exceed
     * @param tenant whose share of the memory for disk reads is used
     */
    record Request(PartitionId partition, long offset, Isolation isolation, int bytesMax, Tenant tenant) {}

    /**
     * One batch or more. The first may begin before the requested offset, and aborted ones are empty.
     *
     * @param batches in an array that is never written to again
     * @param endOffset the end of the partition at the request's isolation level, as the replica knows it
     */
    record Chunk(ByteBuffer batches, long logStartOffset, long endOffset) {}

    /** Returns the id of the topic that has this name now, as far as this broker knows. */
    Optional<TopicId> topicId(String name);

    /**
     * Waits for the next batches, and returns empty once no time is left. Makes one attempt, and throws
     * {@link LograftException} if it fails.
     */
    Optional<Chunk> fetch(Request request, LongSupplier timeLeftMs) throws InterruptedException;
}
