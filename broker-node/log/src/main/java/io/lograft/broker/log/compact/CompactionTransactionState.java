package io.lograft.broker.log.compact;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.BatchesKeptForProducerState;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The transaction state of one compaction: which batches are aborted, which must keep their header, and which markers
 * are still needed. Compaction ends at the last stable offset, so every batch that is not aborted is committed. Not
 * thread-safe.
 */
public final class CompactionTransactionState {
    private final BatchesKeptForProducerState needed;
    private final long goneBelowBefore;
    private final long markersNeededFrom;
    /** By producer id and first offset. */
    private final Map<Long, NavigableMap<Long, AbortedTransaction>> aborted = new HashMap<>();
    /** Last offset of the newest dirty batch of each producer that a truncation could leave without a known batch. */
    private final Map<Long, Long> newestBatches = new HashMap<>();
    /** Producers of which a batch was kept since their last marker. */
    private final Set<Long> unfinished = new HashSet<>();

    /**
     * Begins a compaction.
     *
     * @param aborts all that have a batch in the segments to be compacted
     * @param goneBelowBefore the log's {@link CompactionCheckpoint#tombstonesGoneBelow} so far
     * @param markersNeededFrom the lowest offset that a connected follower has yet to get
     */
    public CompactionTransactionState(
            List<AbortedTransaction> aborts,
            BatchesKeptForProducerState needed,
            long goneBelowBefore,
            long markersNeededFrom) {
        this.markersNeededFrom = markersNeededFrom;
        this.needed = needed;
        this.goneBelowBefore = goneBelowBefore;
        for (AbortedTransaction each : aborts) {
            aborted.computeIfAbsent(each.producerId(), id -> new TreeMap<>()).put(each.firstOffset(), each);
        }
    }

    public boolean isAborted(BatchHeader batch) {
        if (!batch.isTransactional() || !aborted.containsKey(batch.producerId())) {
            return false;
        }
        var candidate = aborted.get(batch.producerId()).floorEntry(batch.baseOffset());
        return candidate != null && candidate.getValue().covers(batch);
    }

    /** Records a batch of the dirty part. Called for each, before any is cleaned. */
    public void mapped(BatchHeader batch) {
        if (batch.isTransactional() && !batch.isControl() && needed.mayLoseAll(batch.producerId())) {
            newestBatches.put(batch.producerId(), batch.lastOffset());
        }
    }

    /**
     * Returns true if a batch must keep its header when its records are removed. A header keeps its marker in the log,
     * so only a busy transactional producer's newest one stays.
     */
    boolean needsHeader(BatchHeader batch) {
        if (!batch.hasProducer() || batch.isControl()) {
            return false;
        }
        return needed.isRemembered(batch)
                || (needed.mayLoseAll(batch.producerId())
                        && (!batch.isTransactional()
                                || batch.lastOffset() >= newestBatches.getOrDefault(batch.producerId(), -1L)));
    }

    /** Records a batch that is kept, even if only as a header. */
    void kept(BatchHeader batch) {
        if (batch.isTransactional() && !batch.isControl()) {
            unfinished.add(batch.producerId());
        }
    }

    /** Takes each marker; true if a batch of its transaction stays, or it is the last one of a known producer. */
    boolean isNeeded(TransactionMarker marker) {
        return unfinished.remove(marker.producerId()) || needed.isLast(marker);
    }

    /**
     * Returns whether removing this transaction marker would force a follower that is still copying the log to start
     * over.
     */
    boolean isAwaited(BatchHeader marker) {
        return goneBelowWithout(marker) > markersNeededFrom;
    }

    /**
     * The offset below which tombstones count as gone without this marker. It rises with every compaction that removes
     * one. Markers do not go in the order of their offsets, and a follower that was refilled under the earlier value
     * may have stopped between a batch and its marker.
     */
    long goneBelowWithout(BatchHeader marker) {
        return Math.max(marker.nextOffset(), goneBelowBefore + 1);
    }
}
