package io.lograft.client.transport;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;

/**
 * One partition's fetch result, which the SDK's event loop passes to the consumer's thread in order. It holds either
 * record batches, a position from an offset lookup, or a failure for the application.
 *
 * @param generation the number of seeks on the partition before this chunk was fetched; chunks from before the latest
 *     seek are dropped
 * @param records whole record batches; null for a position or a failure
 * @param broker the broker that sent the batches; their size counts against the bytes that the consumer allows that
 *     broker to send
 * @param position the consumer's new position in the partition, or -1 if it is unchanged
 * @param failure null if there is none
 */
public record FetchedChunk(
        TopicPartition partition, long generation, ByteBuffer records, int broker, long position, Failure failure) {
    /** The consumer had no memory for the next batches of a partition, and has to fetch them again. */
    public static final Failure NO_MEMORY = new Failure(ErrorCode.BUSY, "there is no memory for the next batch");

    public int sizeBytes() {
        return records == null ? 0 : records.capacity();
    }
}
