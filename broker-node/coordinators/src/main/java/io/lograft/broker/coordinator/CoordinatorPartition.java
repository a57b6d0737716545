package io.lograft.broker.coordinator;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaReadView;
import java.io.IOException;

/** The replica, real or simulated, in which a coordinator shard reads and writes its state. Thread-safe. */
public interface CoordinatorPartition {
    /** Returns the topic name and partition number, for messages. */
    String name();

    /** The replica's current state. */
    ReplicaReadView view();

    /** The offset that the next record gets. */
    long logEndOffset();

    /** As {@link PartitionRuntime#read}. */
    LogReadResult read(long offset, int maxBytes, long endOffset) throws IOException;

    /** As {@link PartitionRuntime#produce}. */
    boolean produce(ProduceBatchRequest work);

    /** As {@link PartitionRuntime#readFailed}. */
    void readFailed(IOException failed);

    /** Adapts a local replica. */
    static CoordinatorPartition of(PartitionRuntime replica) {
        return new CoordinatorPartition() {
            @Override
            public String name() {
                return replica.name();
            }

            @Override
            public ReplicaReadView view() {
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
