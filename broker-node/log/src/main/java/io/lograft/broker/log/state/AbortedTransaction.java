package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;
import java.util.List;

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

    /**
     * Returns the parts of these transactions that concern the batches from {@code from} to below {@code end}.
     *
     * <p>A log or an object knows the outcomes of its own batches only. A replica that has started over inside a
     * transaction has a later first offset for it, and after an unclean election the marker may be elsewhere. So each
     * list must be limited to the batches that it came with, before it is joined with another.
     *
     * @param from the base offset of the first of the batches
     */
    public static List<AbortedTransaction> within(List<AbortedTransaction> transactions, long from, long end) {
        return transactions.stream()
                .filter(each -> each.markerOffset >= from && each.firstOffset < end)
                .map(each -> new AbortedTransaction(
                        each.producerId,
                        Math.max(each.firstOffset, from),
                        Math.min(each.markerOffset, end),
                        each.stableOffset))
                .toList();
    }
}
