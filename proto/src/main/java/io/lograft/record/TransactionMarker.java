package io.lograft.record;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A commit or abort marker, which ends a producer's transaction in one partition. It is stored as Kafka's control batch
 * of one record, with the outcome in the key and the transaction's serial number in the value.
 *
 * @param producerEpoch if it is above the producer's current epoch, batches with lower epochs are fenced
 * @param number the serial number of the transaction within its transactional id; stored where Kafka has the
 *     coordinator's epoch
 */
public record TransactionMarker(long producerId, short producerEpoch, Outcome outcome, int number) {
    private static final short VERSION = 0;
    private static final short ABORT_TYPE = 0;
    private static final short COMMIT_TYPE = 1;
    private static final int KEY_BYTES = 4;
    private static final int VALUE_BYTES = 6;
    private static final int FIELD_POSITION = 2;
    private static final int BATCH_BYTES_MAX = 128;
    private static final int FLAGS = BatchHeader.TRANSACTIONAL_ATTRIBUTE | BatchHeader.CONTROL_ATTRIBUTE;

    /** How a transaction ends. */
    public enum Outcome {
        ABORT,
        COMMIT
    }

    /** Encodes the marker as a control batch in a new buffer. The leader assigns its offset. */
    public ByteBuffer toBatch(long timestampMs) {
        short type = outcome == Outcome.COMMIT ? COMMIT_TYPE : ABORT_TYPE;
        byte[] key =
                ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(type).array();
        byte[] value = ByteBuffer.allocate(VALUE_BYTES)
                .putShort(VERSION)
                .putInt(number)
                .array();
        BatchBuilder builder = new BatchBuilder(BATCH_BYTES_MAX);
        builder.append(timestampMs, key, value);
        return ByteBuffer.wrap(builder.build(BatchOptions.idempotent(Compression.NONE, producerId, producerEpoch, -1)
                .withFlags(FLAGS)));
    }

    /** The marker in the whole batch at this position; empty for any other batch, also for other control batches. */
    public static Optional<TransactionMarker> read(ByteBuffer buffer, int position) {
        RecordBatch batch = RecordBatch.at(buffer, position);
        BatchHeader header = batch.header();
        if (!header.isControl() || !header.hasProducer()) {
            return Optional.empty();
        }
        RecordCursor records = batch.records();
        if (!records.advance()) {
            return Optional.empty();
        }
        DecodedRecord record = records.record();
        return outcomeOf(record)
                .map(outcome ->
                        new TransactionMarker(header.producerId(), header.producerEpoch(), outcome, numberOf(record)));
    }

    /** The outcome in the record of a control batch; empty if that is no marker. */
    public static Optional<Outcome> outcomeOf(DecodedRecord record) {
        byte[] key = record.key();
        byte[] value = record.value();
        if (key == null || key.length < KEY_BYTES || value == null || value.length < VALUE_BYTES) {
            return Optional.empty();
        }
        return switch (ByteBuffer.wrap(key).getShort(FIELD_POSITION)) {
            case ABORT_TYPE -> Optional.of(Outcome.ABORT);
            case COMMIT_TYPE -> Optional.of(Outcome.COMMIT);
            default -> Optional.empty();
        };
    }

    /** The number in a record that has an {@link #outcomeOf outcome}. */
    public static int numberOf(DecodedRecord record) {
        return ByteBuffer.wrap(record.value()).getInt(FIELD_POSITION);
    }
}
