package io.lograft.cli.migration.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which batches of transactions count. Kafka writes them as they come, and a marker behind them says whether they were
 * committed or aborted, so all markers have to be seen before the first batch is judged. A transaction without a marker
 * is aborted, as a Kafka that starts again would do after a time.
 */
public final class TransactionOutcomes {
    private final Map<Long, Open> open = new HashMap<>();
    private final Map<Long, List<Span>> aborted = new HashMap<>();

    private final SortedMap<Long, Long> undecided = new TreeMap<>();

    private long abortedRecordCount;

    private record Span(long first, long end) {}

    private record Open(long first, long recordCount) {}

    /** A batch of a transaction; in the order of offsets, as all calls. */
    void batch(long producerId, long offset, int recordCount) {
        open.merge(
                producerId,
                new Open(offset, recordCount),
                (first, more) -> new Open(first.first(), first.recordCount() + more.recordCount()));
    }

    /** A marker. */
    void ended(long producerId, long offset, boolean isCommitted) {
        Open ended = open.remove(producerId);
        if (ended != null && !isCommitted) {
            abort(producerId, ended, offset);
        }
    }

    /**
     * There are no more; {@code committing} are producers whose transaction was to be committed, but lacks some
     * markers.
     */
    void finish(Set<Long> committing) {
        open.forEach((producerId, left) -> {
            if (!committing.contains(producerId)) {
                abort(producerId, left, Long.MAX_VALUE);
                undecided.put(producerId, left.recordCount());
            }
        });
        open.clear();
    }

    private void abort(long producerId, Open batches, long end) {
        aborted.computeIfAbsent(producerId, id -> new ArrayList<>()).add(new Span(batches.first(), end));
        abortedRecordCount += batches.recordCount();
    }

    /** How many records are left out only because their transaction has no marker, by producer id. */
    public SortedMap<Long, Long> undecided() {
        return undecided;
    }

    long abortedRecordCount() {
        return abortedRecordCount;
    }

    /** True for a batch of a transaction that was not committed. */
    public boolean isAborted(long producerId, long offset) {
        for (Span span : aborted.getOrDefault(producerId, List.of())) {
            if (span.first() <= offset && offset < span.end()) {
                return true;
            }
        }
        return false;
    }
}
