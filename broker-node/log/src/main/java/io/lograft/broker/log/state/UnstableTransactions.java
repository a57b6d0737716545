package io.lograft.broker.log.state;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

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

    private final NavigableSet<Long> firstOffsetsOfEnded = new TreeSet<>();

    void opened(CachedProducerState producer) {
        open.put(producer.openOffset, producer);
    }

    void ended(long firstOffset, long markerOffset) {
        open.remove(firstOffset);
        add(new Ended(firstOffset, markerOffset));
    }

    /** Adds a transaction that may have begun and ended between these offsets. No other may have a later marker. */
    void mayHaveEnded(long firstOffset, long markerOffset) {
        ended.removeIf(each -> each.firstOffset() == firstOffset);
        add(new Ended(firstOffset, markerOffset));
    }

    private void add(Ended transaction) {
        ended.addLast(transaction);
        firstOffsetsOfEnded.add(transaction.firstOffset());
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
            firstOffsetsOfEnded.remove(ended.removeFirst().firstOffset());
        }
        return firstOpenOffset(ended.isEmpty() ? highWatermark : Math.min(highWatermark, firstOffsetsOfEnded.first()));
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
