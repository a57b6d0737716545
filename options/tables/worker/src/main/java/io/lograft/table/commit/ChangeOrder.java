package io.lograft.table.commit;

/**
 * Decides which of two records with the same key is the newer one. Within a partition the offsets decide, and so the
 * order of reading does. Partitions are read at different speeds, so the time decides for a key that has moved.
 *
 * @param timeUs when Debezium captured the change, or else the record's timestamp, in microseconds since 1970
 */
public record ChangeOrder(int partition, long timeUs) {
    /** The time of a record that has none. */
    public static final long NO_TIME = Long.MIN_VALUE;

    /** Returns true if this record is newer than one that was read before it. */
    public boolean replaces(ChangeOrder readBefore) {
        return partition == readBefore.partition || timeUs >= readBefore.timeUs;
    }
}
