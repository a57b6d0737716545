package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;

/**
 * A transaction that was aborted in one partition.
 *
 * @param firstOffset of its first batch; may be below the log start
 * @param markerOffset of its marker
 * @param stableOffset every transaction that began below had ended with this marker at the latest
 */
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset, long stableOffset) {

    /** True for a batch with records of this transaction. */
    public boolean covers(BatchHeader batch) {
        return batch.producerId() == producerId
                && batch.isTransactional()
                && batch.baseOffset() >= firstOffset
                && batch.baseOffset() < markerOffset;
    }
}
