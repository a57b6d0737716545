package io.lograft.broker.log.state;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tracks the transactions that hold a partition's last stable offset back. These are the open transactions, and the
 * ended ones whose marker is not yet known to be below the high watermark. A truncation could still remove such a
 * marker, and so reopen its transaction.
 */
final class UnstableTransactions {
    private record Ended(long firstOffset, long markerOffset) {}

    /** By first offset. */
    private final NavigableMap<Long, CachedProducerState> open = new TreeMap<>();
    /** In the order of the markers. */
    private final Deque<Ended> ended = new ArrayDeque<>();

    /** With their number, because a transaction that {@link #mayHaveEnded} can end again. */
    private final NavigableMap<Long, Integer> firstOffsetsOfEnded = new TreeMap<>();

    void opened(CachedProducerState producer) {
        open.put(producer.openOffset, producer);
    }

    void ended(long firstOffset, long markerOffset) {
        open.remove(firstOffset);
        add(new Ended(firstOffset, markerOffset));
    }

    /** Adds a transaction that may have begun and ended between these offsets. No other may have a later marker. */
    void mayHaveEnded(long firstOffset, long markerOffset) {
        add(new Ended(firstOffset, markerOffset));
    }

    private void add(Ended transaction) {
        ended.addLast(transaction);
        firstOffsetsOfEnded.merge(transaction.firstOffset(), 1, Integer::sum);
    }

    /** The producers with an open transaction, the oldest transaction first. */
    Collection<CachedProducerState> open() {
        return open.values();
    }

    /** The first offset of the oldest open transaction, but at most the limit. */
    long firstOpenOffset(long limit) {
        return open.isEmpty() ? limit : Math.min(limit, open.firstKey());
    }

    /** Forgets the transactions whose markers are below the high watermark, and returns the last stable offset. */
    long stabilize(long highWatermark) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset() < highWatermark) {
            firstOffsetsOfEnded.compute(
                    ended.removeFirst().firstOffset(), (offset, count) -> count == 1 ? null : count - 1);
        }
        return firstOpenOffset(
                ended.isEmpty() ? highWatermark : Math.min(highWatermark, firstOffsetsOfEnded.firstKey()));
    }

    /** Replaces the ended transactions by those of another whose markers lie below an offset. */
    void takeEnded(UnstableTransactions other, long endOffset) {
        ended.clear();
        firstOffsetsOfEnded.clear();
        other.ended.stream().filter(each -> each.markerOffset() < endOffset).forEach(this::add);
    }

    /** Puts another's ended transactions whose markers lie below an offset before these. */
    void addEndedBelow(UnstableTransactions other, long offset) {
        List<Ended> later = List.copyOf(ended);
        takeEnded(other, offset);
        later.forEach(this::add);
    }
}
