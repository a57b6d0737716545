package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;

/**
 * A transaction that was aborted in one partition.
 *
 * @param firstOffset the offset of its first batch; may be below the log start
 * @param markerOffset the offset of its abort marker
 * @param stableOffset the first offset of the oldest transaction that was still open after the marker, or the offset
 *     after the marker if there was none. Every transaction that began below it had ended
 */
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset, long stableOffset) {

    /** Returns true if the batch holds records of this aborted transaction. */
    public boolean covers(BatchHeader batch) {
        return batch.producerId() == producerId
                && batch.isTransactional()
                && batch.baseOffset() >= firstOffset
                && batch.baseOffset() < markerOffset;
    }
}
