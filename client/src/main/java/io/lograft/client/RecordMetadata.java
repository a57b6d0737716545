package io.lograft.client;

import io.lograft.client.core.produce.ProducerBatchAck;

/**
 * The cluster's acknowledgement of a record.
 *
 * <pre>{@code
 * RecordMetadata written = producer.send(record).get();
 * System.out.println(written.topic() + "-" + written.partition() + "@" + written.offset());
 * }</pre>
 *
 * <p>Immutable; may be passed between threads.
 */
public final class RecordMetadata {
    private final ProducerBatchAck ack;
    private final int index;
    private final long timestampMs;

    RecordMetadata(ProducerBatchAck ack, int index, long timestampMs) {
        this.ack = ack;
        this.index = index;
        this.timestampMs = timestampMs;
    }

    public String topic() {
        return ack.partition().topic();
    }

    public int partition() {
        return ack.partition().partition();
    }

    /**
     * Offset of the record. It is -1 with acks NONE, for a retry so late that the leader no longer knows its offset, and
     * if the record {@linkplain #isUnverified is unverified}.
     */
    public long offset() {
        return ack.baseOffset() < 0 ? -1 : ack.baseOffset() + index;
    }

    /** The record's timestamp in the log, in milliseconds since the epoch. */
    public long timestampMs() {
        return ack.logAppendTimeMs() >= 0 ? ack.logAppendTimeMs() : timestampMs;
    }

    /**
     * Returns true if the record was not written now, because its producer had already passed its sequence. The cluster
     * has the record from an earlier attempt, unless {@link #isUnverified} leaves that open.
     */
    public boolean isDuplicate() {
        return ack.isDuplicate();
    }

    /**
     * Returns true for a {@link NamedProducer}'s duplicate of which the partition cannot tell whether it was written or
     * skipped. Its offset is -1. If you only resend what was sent before, it was written. If the record may be new,
     * and has a lower sequence than others because it came late, do not take it for written.
     */
    public boolean isUnverified() {
        // An unnamed producer skips no sequences, and its duplicates either have offsets or are not marked.
        return ack.isDuplicate() && ack.baseOffset() < 0;
    }

    /** Returns the epoch of the acknowledging leader, or -1 if it is unknown. */
    public int leaderEpoch() {
        return ack.leaderEpoch();
    }

    /** Returns how many replicas had the record when it was acknowledged. */
    public int replicasHolding() {
        return ack.replicasHolding();
    }

    /** Returns how many replicas had flushed the record to disk when it was acknowledged. */
    public int replicasFlushed() {
        return ack.replicasFlushed();
    }

    /** For example {@code orders-3@42}. */
    @Override
    public String toString() {
        return ack.partition() + "@" + offset();
    }
}
