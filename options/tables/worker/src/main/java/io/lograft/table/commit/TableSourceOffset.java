package io.lograft.table.commit;

/**
 * An Iceberg table's read position in one partition of its source topic.
 *
 * @param offset the offset of the next record to read
 * @param epoch the leader epoch of the previous record, with which the broker detects truncation
 */
public record TableSourceOffset(long offset, int epoch) {
    private static final int NO_EPOCH = -1;

    /** Creates a position without a leader epoch, for an offset that was not reached by reading records. */
    public static TableSourceOffset at(long offset) {
        return new TableSourceOffset(offset, NO_EPOCH);
    }

    public boolean hasEpoch() {
        return epoch > NO_EPOCH;
    }
}
