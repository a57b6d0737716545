package io.lograft.table.commit;

import java.util.Map;

/**
 * What compaction may have removed from a table's source topic.
 *
 * @param atMs when the partitions were asked
 * @param logs the partitions that have been compacted, by their numbers
 */
public record TableSourceCompaction(long atMs, Map<Integer, Log> logs) {
    public static final TableSourceCompaction NONE = new TableSourceCompaction(0, Map.of());

    /**
     * A compacted partition.
     *
     * @param cleanedTo records below this offset may be gone
     * @param tombstonesGoneBelow tombstones below this offset may be gone
     * @param tombstoneMs how long a tombstone stays after the older records of its key are gone
     */
    public record Log(long cleanedTo, long tombstonesGoneBelow, long tombstoneMs) {}
}
