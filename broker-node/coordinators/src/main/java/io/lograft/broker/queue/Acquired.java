package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of a queue worker's acquire request for one partition: the leased records, or an error.
 *
 * @param batches whole batches as they are stored, one in each buffer, in order. They may hold records that are not
 *     leased. Their bytes must not be changed
 * @param spans the leased records, in order
 * @param leaseMs after this time the records go to another worker, unless they are settled or renewed
 * @param wantsIdleWorker as in {@link Grant}
 */
public record Acquired(
        PartitionId partition,
        ErrorCode error,
        String message,
        List<ByteBuffer> batches,
        List<LeasedSpan> spans,
        int leaseMs,
        boolean wantsIdleWorker) {

    public Acquired(
            PartitionId partition,
            ErrorCode error,
            String message,
            List<ByteBuffer> batches,
            List<LeasedSpan> spans,
            int leaseMs) {
        this(partition, error, message, batches, spans, leaseMs, false);
    }

    public static Acquired refused(PartitionId partition, ErrorCode error, String message) {
        return new Acquired(partition, error, message, List.of(), List.of(), 0);
    }

    public int recordCount() {
        return spans.stream()
                .mapToInt(span -> (int) (span.last() - span.first() + 1))
                .sum();
    }

    public int sizeBytes() {
        return batches.stream().mapToInt(ByteBuffer::remaining).sum();
    }
}
