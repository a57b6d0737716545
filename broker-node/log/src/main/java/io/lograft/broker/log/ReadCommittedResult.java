package io.lograft.broker.log;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of a {@code read_committed} log read: the batches, and the aborted transactions to skip, from the same
 * view of the log.
 *
 * @param aborted the transactions that overlap the offsets read. They say nothing about other batches
 */
public record ReadCommittedResult(LogReadResult read, List<AbortedTransaction> aborted) {
    /** Returns the aborted transactions as far as they concern this read, so that they can be joined with another's. */
    public List<AbortedTransaction> abortedWithinRead() {
        if (aborted.isEmpty() || !(read instanceof LogReadResult.Batches batches) || batches.sizeBytes() == 0) {
            return List.of();
        }
        ByteBuffer first = batches.slices().getFirst();
        return AbortedTransaction.within(
                aborted, BatchHeader.read(first, first.position()).baseOffset(), batches.nextOffset());
    }
}
