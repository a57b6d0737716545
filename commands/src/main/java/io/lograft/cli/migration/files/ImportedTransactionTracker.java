package io.lograft.cli.migration.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks which transactional batches of a log imported from Kafka were aborted. A transaction's commit or abort marker
 * comes after its batches, so the whole log must be scanned before the first lookup. Unless its commit was already
 * decided, a transaction without a marker counts as aborted, as a restarted Kafka would time it out.
 */
public final class ImportedTransactionTracker {
    private final Map<Long, Open> open = new HashMap<>();
    private final Map<Long, List<Range>> aborted = new HashMap<>();

    private final SortedMap<Long, Long> undecided = new TreeMap<>();

    private long abortedRecordCount;

    private record Range(long first, long end) {}

    private record Open(long first, long recordCount) {}

    /** Records a transactional batch. All calls must be in offset order. */
    void onBatch(long producerId, long offset, int recordCount) {
        open.merge(
                producerId,
                new Open(offset, recordCount),
                (first, more) -> new Open(first.first(), first.recordCount() + more.recordCount()));
    }

    /** Records a commit or abort marker. */
    void onMarker(long producerId, long offset, boolean isCommitted) {
        Open ended = open.remove(producerId);
        if (ended != null && !isCommitted) {
            abort(producerId, ended, offset);
        }
    }

    /**
     * Ends the scan. Open transactions count as aborted, except those of the {@code committing} producers, whose commit
     * was decided but lacks some markers.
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
        aborted.computeIfAbsent(producerId, id -> new ArrayList<>()).add(new Range(batches.first(), end));
        abortedRecordCount += batches.recordCount();
    }

    /** How many records are left out only because their transaction has no marker, by producer id. */
    public SortedMap<Long, Long> undecided() {
        return undecided;
    }

    long abortedRecordCount() {
        return abortedRecordCount;
    }

    /** Returns true if this producer's batch at this offset belongs to a transaction that was not committed. */
    public boolean isAborted(long producerId, long offset) {
        for (Range range : aborted.getOrDefault(producerId, List.of())) {
            if (range.first() <= offset && offset < range.end()) {
                return true;
            }
        }
        return false;
    }
}
