package io.lograft.broker.replica.runtime;

/**
 * A replica's state for readers on other threads; immutable, published by one volatile write.
 *
 * @param isLeader false: nothing may be read here
 * @param leaderEpoch epoch of the leadership that the view belongs to
 * @param highWatermark records below are committed
 * @param lastStableOffset records below are committed, and so are the markers of their transactions
 */
public record ReadView(
        boolean isLeader, int leaderEpoch, long highWatermark, long logStartOffset, long lastStableOffset) {
    static final ReadView NOTHING = new ReadView(false, -1, 0, 0);

    /** The view of a log without transactions. */
    public ReadView(boolean isLeader, int leaderEpoch, long highWatermark, long logStartOffset) {
        this(isLeader, leaderEpoch, highWatermark, logStartOffset, highWatermark);
    }
}
