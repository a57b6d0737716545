package io.lograft.broker.queue;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of a queue worker's acquire request for one partition: the records now leased to (locked for) that worker,
 * or an error.
 *
 * @param failure has the code NONE if there is no error
 * @param batches whole batches as they are stored, one in each buffer, in order. They may hold records that are not
 *     leased. Their bytes must not be changed
 * @param ranges the leased records, in order
 * @param leaseMs after this time the records go to another worker, unless they are acknowledged, retried, rejected or
 *     released, or the lease is renewed
 * @param wantsIdleWorker true if the next record waits for a worker that will process it alone; see
 *     {@link QueueLeaseGrant}
 */
public record QueueAcquireResult(
        PartitionId partition,
        Failure failure,
        List<ByteBuffer> batches,
        List<QueueLeasedRange> ranges,
        int leaseMs,
        boolean wantsIdleWorker) {

    public static QueueAcquireResult refused(PartitionId partition, ErrorCode error, String message) {
        return new QueueAcquireResult(partition, new Failure(error, message), List.of(), List.of(), 0, false);
    }

    public static QueueAcquireResult refused(PartitionId partition, Failure failure) {
        return new QueueAcquireResult(partition, failure, List.of(), List.of(), 0, false);
    }

    public ErrorCode error() {
        return failure.code();
    }

    public String message() {
        return failure.message();
    }

    public int recordCount() {
        return ranges.stream()
                .mapToInt(span -> (int) (span.last() - span.first() + 1))
                .sum();
    }

    public int sizeBytes() {
        return batches.stream().mapToInt(ByteBuffer::remaining).sum();
    }
}
