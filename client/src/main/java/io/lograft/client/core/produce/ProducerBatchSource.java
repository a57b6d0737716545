package io.lograft.client.core.produce;

/** Supplies a producer's {@link PartitionSender} with the batches of its partition, oldest first. */
public interface ProducerBatchSource {
    /** No open batch. */
    long NONE = Long.MAX_VALUE;

    /** The next batch: a closed one, else the open one if {@code mayTakeOpen}; null if there is none. */
    ProducerBatch take(boolean mayTakeOpen);

    /** When the oldest record was added that was not taken yet, {@link #NONE} if all were. */
    long oldestMs();

    /** Returns true if a closed batch is waiting to be sent. */
    boolean hasClosed();
}
