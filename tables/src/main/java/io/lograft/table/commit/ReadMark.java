package io.lograft.table.commit;

/**
 * How far a partition has been read.
 *
 * @param offset of the next record
 * @param epoch the leader epoch of the record before it, by which the broker notices that this record is lost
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
