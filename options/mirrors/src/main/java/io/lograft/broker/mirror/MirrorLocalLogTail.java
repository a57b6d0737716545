package io.lograft.broker.mirror;

import io.lograft.record.RecordBatch;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The committed tail of a mirrored partition's local log. Before the mirror appends anything, it compares this tail
 * with the source cluster's records, because equal offsets do not prove equal records.
 *
 * @param batches the log's last batch that has data records; empty if a limited search backwards from the end found
 *     none
 */
public record MirrorLocalLogTail(long fromOffset, long endOffset, List<RecordBatch> batches) {
    /** Many transactions in a row may be aborted, and the search must end. */
    private static final int EMPTY_BATCHES_MAX = 200;

    /** Searches backwards; {@code batchAt} gives the batch that holds an offset. */
    public static MirrorLocalLogTail find(long startOffset, long endOffset, LongFunction<RecordBatch> batchAt) {
        long from = endOffset;
        for (int passed = 0; from > startOffset && passed < EMPTY_BATCHES_MAX; passed++) {
            RecordBatch batch = batchAt.apply(from - 1);
            from = Math.max(startOffset, batch.baseOffset());
            if (batch.recordCount() > 0 && !batch.header().isControl()) {
                return new MirrorLocalLogTail(from, endOffset, List.of(batch));
            }
        }
        return new MirrorLocalLogTail(from, endOffset, List.of());
    }
}
