package io.lograft.broker.coordinator;

import io.lograft.broker.log.LogRead;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ProduceWork;
import io.lograft.broker.replica.runtime.ReadView;
import java.io.IOException;

/** The replica, real or simulated, in which a coordinator shard reads and writes its state. Thread-safe. */
public interface ShardPartition {
    /** Returns the topic name and partition number, for messages. */
    String name();

    /** The replica's current state. */
    ReadView view();

    /** The offset that the next record gets. */
    long logEndOffset();

    /** As {@link PartitionRuntime#read}. */
    LogRead read(long offset, int maxBytes, long endOffset) throws IOException;

    /** As {@link PartitionRuntime#produce}. */
    boolean produce(ProduceWork work);

    /** As {@link PartitionRuntime#readFailed}. */
    void readFailed(IOException failed);

    /** Adapts a local replica. */
    static ShardPartition of(PartitionRuntime replica) {
        return new ShardPartition() {
            @Override
            public String name() {
                return replica.name();
            }

            @Override
            public ReadView view() {
                return replica.view();
            }

            @Override
            public long logEndOffset() {
                return replica.log().logEndOffset();
            }

            @Override
            public LogRead read(long offset, int maxBytes, long endOffset) throws IOException {
                return replica.read(offset, maxBytes, endOffset);
            }

            @Override
            public boolean produce(ProduceWork work) {
                return replica.produce(work);
            }

            @Override
            public void readFailed(IOException failed) {
                replica.readFailed(failed);
            }
        };
    }
}
