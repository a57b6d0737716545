package io.lograft.client.core.queue;

import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;

/**
 * A queue worker's lease on one record (Kafka's acquisition lock), with its state and expiry. A redelivery gets a new
 * object. A subclass in the SDK's I/O layer adds the record's content.
 */
public class QueueWorkerLease {
    enum State {
        /** It waits for an earlier record of its key. */
        BEHIND,
        READY,
        /** The application has it. */
        RUNNING,
        /** The worker has settled it. */
        SETTLED,
        LOST
    }

    final PartitionId partition;
    final long offset;
    /** Null if the record has no order. */
    final ByteBuffer key;

    final int sizeBytes;
    final QueueLeaseTerms terms;

    State state = State.READY;
    /** When it arrived; once it runs, when it began. */
    long sinceMs;

    long leaseEndMs;
    boolean isRenewing;

    public QueueWorkerLease(PartitionId partition, long offset, ByteBuffer key, int sizeBytes, QueueLeaseTerms terms) {
        this.partition = partition;
        this.offset = offset;
        this.key = key;
        this.sizeBytes = sizeBytes;
        this.terms = terms;
    }

    public final long offset() {
        return offset;
    }

    public final QueueLeaseTerms terms() {
        return terms;
    }

    final boolean isHeld() {
        return state != State.SETTLED && state != State.LOST;
    }
}
