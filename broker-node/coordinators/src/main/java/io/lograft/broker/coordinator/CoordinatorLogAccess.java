package io.lograft.broker.coordinator;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.io.IOException;

/**
 * The interface through which a coordinator, such as the group coordinator, reads and appends to the log that stores
 * its state. That log is the local replica of one partition of an internal topic, such as {@code __consumer_offsets}.
 * Tests can substitute a simulated replica. Thread-safe.
 */
public interface CoordinatorLogAccess {
    /** Returns the topic name and partition number, for messages. */
    String name();

    /** The replica's current state. */
    ReplicaReadBounds view();

    /** The offset that the next record gets. */
    long logEndOffset();

    /** Reads whole committed batches from an offset, possibly from disk. See {@link ReplicaRuntime#read}. */
    LogReadResult read(long offset, int maxBytes, long endOffset) throws IOException;

    /**
     * Submits a batch for appending. Returns false and drops the batch if the replica's loop is overloaded. See
     * {@link ReplicaRuntime#produce}.
     */
    boolean produce(ProduceBatchRequest work);

    /** Reports a failed read if the cause is damage to the replica's files. See {@link ReplicaRuntime#readFailed}. */
    void readFailed(IOException failed);

    /** Adapts a local replica. */
    static CoordinatorLogAccess of(ReplicaRuntime replica) {
        return new CoordinatorLogAccess() {
            @Override
            public String name() {
                return replica.name();
            }

            @Override
            public ReplicaReadBounds view() {
                return replica.view();
            }

            @Override
            public long logEndOffset() {
                return replica.log().logEndOffset();
            }

            @Override
            public LogReadResult read(long offset, int maxBytes, long endOffset) throws IOException {
                return replica.read(offset, maxBytes, endOffset);
            }

            @Override
            public boolean produce(ProduceBatchRequest work) {
                return replica.produce(work);
            }

            @Override
            public void readFailed(IOException failed) {
                replica.readFailed(failed);
            }
        };
    }
}
