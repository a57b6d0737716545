package io.lograft.broker.log.config;

import io.lograft.broker.budget.MemoryPlan;
import io.lograft.record.RecordCursor;

/** Limits the decompressed size of batches that the broker rewrites, for compaction or recompression. */
public final class BatchRewriteSizeLimit {
    /** Rewriting takes up to five times the decompressed size, so the bound is lower if the heap has less than 448 MiB. */
    public static final int DECOMPRESSED_BYTES_MAX = Math.clamp(
            (MemoryPlan.ofThisProcess().heapBytes() - (128 << 20)) / 5, 4 << 20, RecordCursor.DECOMPRESSED_BYTES_MAX);

    private BatchRewriteSizeLimit() {}
}
