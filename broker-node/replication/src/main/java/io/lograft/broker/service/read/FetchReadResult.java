package io.lograft.broker.service.read;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of {@link PartitionFetchCursor#read}. A read that has not advanced the cursor returns {@link TooLarge}, or
 * else the state that the cursor is now in.
 */
public sealed interface FetchReadResult permits FetchReadResult.Batches, FetchReadResult.TooLarge, FetchCursorState {

    /** Returns the batches that were read, for a reader that treats all other results as an empty read. */
    default Batches batchesOrNone() {
        return this instanceof Batches batches ? batches : Batches.NONE;
    }

    /**
     * Whole batches in order. The first one may begin before the cursor's offset. There are none if the cursor has only
     * skipped batches without records. After such batches the same read may already have begun to wait for the next.
     *
     * @param slices valid as long as the loan that they were read with; their bytes must not be changed
     * @param aborted for a reader of committed records, those among the slices that it must skip
     */
    record Batches(List<ByteBuffer> slices, int sizeBytes, AbortedBatches aborted) implements FetchReadResult {
        private static final Batches NONE = new Batches(List.of(), 0, AbortedBatches.NONE);
    }

    /** The first batch exceeds the hard limit of the read. A read with a higher limit returns it. */
    record TooLarge() implements FetchReadResult {
        static final TooLarge INSTANCE = new TooLarge();
    }
}
