package io.lograft.broker.log.state;

/**
 * A snapshot of one producer's state in a partition. An unknown field is {@link #NONE}.
 *
 * @param epoch the epoch of its last batch or marker
 * @param lastSequence the last sequence in that epoch
 * @param timestampMs the timestamp of its last batch or marker; the local append time if it was loaded from a snapshot
 * @param markerNumber the transaction number in its last marker
 * @param openOffset the first offset of its open transaction; may be below the log start
 * @param openedMs the wall-clock time at which that transaction's first batch was appended here; later after a restart
 *     or a truncation
 */
public record ProducerStatus(
        long producerId,
        short epoch,
        int lastSequence,
        long timestampMs,
        int markerNumber,
        long openOffset,
        long openedMs) {
    public static final int NONE = -1;

    /** A producer of which the log knows nothing. */
    public static ProducerStatus unknown(long producerId) {
        return new ProducerStatus(producerId, (short) NONE, NONE, NONE, NONE, NONE, NONE);
    }

    /** Returns true if the producer has a transaction without a commit or abort marker. */
    public boolean isOpen() {
        return openOffset != NONE;
    }
}
