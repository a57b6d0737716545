package io.lograft.broker.log.state;

/**
 * An immutable view of what a partition's log knows about one producer. An unknown field is {@link #NONE}.
 *
 * @param epoch the producer epoch of the producer's last batch or transaction marker
 * @param lastSequence the last sequence in that epoch
 * @param timestampMs the timestamp of the last batch or marker; the local append time if the state was loaded from a
 *     snapshot file
 * @param markerNumber the number of the transaction that the last marker ended; the coordinator numbers each producer's
 *     transactions
 * @param openOffset the first offset of the producer's open transaction; may be below the log start
 * @param openedMs the wall-clock time at which the open transaction's first batch was appended to this replica. After a
 *     restart or a truncation, the value is later than the true time
 */
public record PartitionProducerStatus(
        long producerId,
        short epoch,
        int lastSequence,
        long timestampMs,
        int markerNumber,
        long openOffset,
        long openedMs) {
    public static final int NONE = -1;

    /** A producer of which the log knows nothing. */
    public static PartitionProducerStatus unknown(long producerId) {
        return new PartitionProducerStatus(producerId, (short) NONE, NONE, NONE, NONE, NONE, NONE);
    }

    /** Returns true if the producer has a transaction without a commit or abort marker. */
    public boolean isOpen() {
        return openOffset != NONE;
    }
}
