package io.lograft.table.commit;

import io.lograft.cli.table.IcebergTableKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds, for one round, the offsets that compaction has reached before the table. A table with upserts misses only the
 * tombstones there, and any other table misses the older records of each key too. Does no I/O.
 *
 * <p>A tombstone outlasts the older records of its key by {@code delete.retention.ms}. So a table that was complete or
 * empty within that time has no row that a removed tombstone would delete.
 */
final class TableCompactionCheck {
    private final boolean hasUpserts;
    private final Map<Integer, TableSourceOffset> start;
    private final Map<Integer, Long> settled = new HashMap<>();
    private final long completeAtMs;

    /**
     * Begins a round at these positions.
     *
     * @param isFirst true if the table has read nothing of this topic yet, and so misses nothing that is gone now
     */
    TableCompactionCheck(
            IcebergCommittedOffsets stored,
            Map<Integer, TableSourceOffset> start,
            TableSourceCompaction now,
            boolean isFirst) {
        this.hasUpserts = stored.kind() == IcebergTableKind.UPSERT;
        this.start = Map.copyOf(start);
        if (isFirst) {
            now.logs().forEach((partition, log) -> settled.put(partition, removedBelow(log)));
            completeAtMs = now.atMs();
        } else {
            settled.putAll(stored.compaction().settled());
            completeAtMs = stored.compaction().completeAtMs();
        }
    }

    private long removedBelow(TableSourceCompaction.Log log) {
        return hasUpserts ? log.tombstonesGoneBelow() : log.cleanedTo();
    }

    /** Returns the ranges in which the table may miss something. No later call returns them again. */
    List<String> newGaps(TableSourceCompaction now) {
        List<String> gaps = new ArrayList<>();
        new TreeMap<>(now.logs()).forEach((partition, log) -> {
            long position =
                    start.getOrDefault(partition, TableSourceOffset.at(0)).offset();
            long from = Math.max(position, settled.getOrDefault(partition, 0L));
            if (from < removedBelow(log)) {
                settled.put(partition, removedBelow(log));
                boolean isHarmless = hasUpserts && (position == 0 || now.atMs() - completeAtMs < log.tombstoneMs());
                if (!isHarmless) {
                    gaps.add("offsets " + from + " to " + (removedBelow(log) - 1) + " of partition " + partition);
                }
            }
        });
        return gaps;
    }

    /**
     * Returns what to store with the positions at which the round ends.
     *
     * @param topic as it was when the round began
     */
    TableCompactionState stateAt(Map<Integer, TableSourceOffset> marks, TableSourceTopicState topic) {
        Map<Integer, Long> ahead = new HashMap<>(settled);
        ahead.entrySet()
                .removeIf(entry -> entry.getValue()
                        <= marks.getOrDefault(entry.getKey(), TableSourceOffset.at(0))
                                .offset());
        if (!hasUpserts || topic.compaction().logs().isEmpty()) {
            return new TableCompactionState(0, ahead);
        }
        boolean isComplete = topic.offlinePartition().isEmpty()
                && topic.logs().entrySet().stream()
                        .allMatch(log -> marks.get(log.getKey()).offset()
                                >= log.getValue().highWatermark());
        return new TableCompactionState(isComplete ? topic.compaction().atMs() : completeAtMs, ahead);
    }
}
