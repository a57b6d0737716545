package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import java.util.Optional;

/** The non-blocking interface through which a {@link QueuePartitionCore} reads its partition's log. */
public interface QueuePartitionLogView {

    /** Sets the isolation level for all further calls. */
    void isolate(Isolation isolation);

    long startOffset();

    /** The high watermark, or the last stable offset. */
    long endOffset();

    /** The offsets that do not count as records. */
    OffsetGaps gaps();

    /**
     * The first batch that ends at the offset or later. No record lies between the offset and that batch. Empty if the
     * offset is outside the log or cannot be read yet.
     */
    Optional<QueueRecordBatchView> batchAt(long offset);

    /** The greatest timestamp of the {@link #batchAt batch at an offset}, or -1. It may be an estimate. */
    default long timestampAt(long offset) {
        return batchAt(offset)
                .filter(batch -> batch.count() > 0)
                .map(batch -> batch.header().maxTimestampMs())
                .orElse(-1L);
    }
}
