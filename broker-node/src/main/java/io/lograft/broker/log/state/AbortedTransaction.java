package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A transaction that was aborted in one partition.
 *
 * @param firstOffset of its first batch; may be below the log start
 * @param markerOffset of its marker
 * @param stableOffset every transaction that began below had ended with this marker at the latest
 */
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset, long stableOffset) {

    /** Joins the lists of two reads. All three are in the order of the markers, and have each transaction once. */
    public static List<AbortedTransaction> union(List<AbortedTransaction> one, List<AbortedTransaction> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.isEmpty() ? other : one;
        }
        SortedSet<AbortedTransaction> both = new TreeSet<>(Comparator.comparingLong(AbortedTransaction::markerOffset));
        both.addAll(one);
        both.addAll(other);
        return List.copyOf(both);
    }

    /** True for a batch with records of this transaction. */
    public boolean covers(BatchHeader batch) {
        return batch.producerId() == producerId
                && batch.isTransactional()
                && batch.baseOffset() >= firstOffset
                && batch.baseOffset() < markerOffset;
    }
}
