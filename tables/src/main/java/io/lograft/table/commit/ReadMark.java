package io.lograft.table.commit;

/**
 * An Iceberg table's read position in one partition of its source topic.
 *
 * @param offset of the next record
 * @param epoch the leader epoch of the previous record, with which the broker detects truncation
 */
public record ReadMark(long offset, int epoch) {
    private static final int NO_EPOCH = -1;

    /** For an offset that was not reached by reading. */
    public static ReadMark at(long offset) {
        return new ReadMark(offset, NO_EPOCH);
    }

    public boolean hasEpoch() {
        return epoch > NO_EPOCH;
    }
}
