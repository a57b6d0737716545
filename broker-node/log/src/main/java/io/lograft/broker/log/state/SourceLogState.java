package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;
import java.util.List;
import java.util.Map;

/**
 * The state of a log that its batches do not show. A replica that copies the batches inherits it, and so expires and
 * compacts like its source.
 *
 * <p>A copy dates a segment's last append by the append times, or by its own append if that is earlier. It dates the
 * first append by them only once it has caught up, so that it makes no more segments than its bytes need. It takes
 * {@code cleanedTo} only if it began empty, and another leader can only lower that. A tombstone's horizon is in its
 * batch, so it needs no state.
 *
 * <p>Three differences remain. A producer that writes during the copy expires later by as much as the copy lagged. A
 * leader with over 500,000 producers in a partition does not list them, so the copy expires them by the append times.
 * And a copy that restarts before it has the compacted part is compacted once more.
 *
 * @param endOffset the source's log end offset, or 0 if its producers are unknown
 * @param producerTimes the time of each producer's last append, by producer id. Any other producer of a copied batch
 *     below {@code endOffset} has expired
 * @param cleanedTo the source is compacted below this offset
 * @param tombstoneHorizonMs when the first tombstone below {@code cleanedTo} may be removed
 */
public record SourceLogState(
        List<AppendTimes.Mark> appendTimes,
        long endOffset,
        Map<Long, Long> producerTimes,
        long cleanedTo,
        long tombstoneHorizonMs) {
    /** The state of a log that copies no source. */
    public static final SourceLogState UNKNOWN = new SourceLogState(List.of(), 0, Map.of(), 0, 0);

    /** Returns true if the source no longer knows the producer of this batch. */
    public boolean hasExpiredProducerOf(BatchHeader batch) {
        return batch.lastOffset() < endOffset && batch.hasProducer() && !producerTimes.containsKey(batch.producerId());
    }
}
