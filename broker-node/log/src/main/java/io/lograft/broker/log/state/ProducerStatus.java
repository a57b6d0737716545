package io.lograft.broker.log.state;

/**
 * Where a producer stands in one partition. A field that is not known is {@link #NONE}.
 *
 * @param epoch of its last batch or marker
 * @param lastSequence of its last batch in that epoch
 * @param timestampMs of its last batch or marker; the time of the local append if only a snapshot tells of it
 * @param markerNumber the transaction's number in its last marker
 * @param openOffset first offset of its open transaction; may be below the log start
 * @param openedMs when that transaction's first batch was appended here, by the wall clock; after a restart or a
 *     truncation a later time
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

    /** True if it has a transaction without a marker. */
    public boolean isOpen() {
        return openOffset != NONE;
    }
}
