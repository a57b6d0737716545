package io.lograft.broker.sim;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A batch as tests look at it: its header, and the texts in its records, which are unique in the whole run. */
public record SimBatch(BatchHeader header, String payload) {
    public static final long TIMESTAMP_MS = 1_000;
    /** Between the texts of records. */
    static final String SEPARATOR = "+";

    /** A batch as a client sends it, with a header only: for logs that keep no bytes. */
    public static SimBatch fromClient(long producerId, int producerEpoch, int baseSequence, int count, String payload) {
        return new SimBatch(
                new BatchHeader(
                        0,
                        BatchHeader.SIZE_BYTES + 20 * count,
                        -1,
                        payload.hashCode(),
                        (short) 0,
                        count - 1,
                        0,
                        0,
                        producerId,
                        (short) producerEpoch,
                        baseSequence,
                        count),
                payload);
    }

    /** The bytes of a batch of an idempotent producer, a fresh array each time. */
    static ByteBuffer encode(long producerId, int baseSequence, int count, String payload) {
        BatchBuilder builder = new BatchBuilder(1 << 12);
        builder.append(TIMESTAMP_MS, null, payload.getBytes(StandardCharsets.UTF_8));
        for (int i = 1; i < count; i++) {
            builder.append(TIMESTAMP_MS, null, null);
        }
        return ByteBuffer.wrap(
                builder.build(BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, baseSequence)));
    }

    /** The batches in a buffer, whose position stays. */
    public static List<SimBatch> decode(ByteBuffer bytes) {
        List<SimBatch> batches = new ArrayList<>();
        int position = bytes.position();
        while (position < bytes.limit()) {
            RecordBatch batch = RecordBatch.at(bytes, position);
            RecordCursor records = batch.records();
            StringBuilder payload = new StringBuilder();
            while (records.advance()) {
                if (batch.header().isControl()) {
                    payload.append(TransactionMarker.outcomeOf(records.record()).orElseThrow())
                            .append(' ')
                            .append(TransactionMarker.numberOf(records.record()));
                } else if (records.record().hasValue()) {
                    payload.append(payload.isEmpty() ? "" : SEPARATOR)
                            .append(text(records.record().value()));
                }
            }
            batches.add(new SimBatch(batch.header(), payload.isEmpty() ? "nothing" : payload.toString()));
            position += batch.sizeBytes();
        }
        return batches;
    }

    public static List<SimBatch> decode(List<ByteBuffer> slices) {
        return slices.stream().flatMap(slice -> decode(slice).stream()).toList();
    }

    private static String text(byte[] value) {
        return new String(value, StandardCharsets.UTF_8);
    }

    /** The outcome that this marker has. Its payload is the outcome and the number. */
    public Outcome markerOutcome() {
        return Outcome.valueOf(payload.substring(0, payload.indexOf(' ')));
    }

    /** False for a marker, and for a header that compaction has left. */
    public boolean hasRecordsOfTransaction() {
        return header.isTransactional() && !header.isControl() && header.recordCount() > 0;
    }

    /** Returns a copy of this batch with the given base offset and leader epoch. */
    SimBatch placedAt(long baseOffset, int leaderEpoch) {
        BatchHeader h = header;
        return new SimBatch(
                new BatchHeader(
                        baseOffset,
                        h.sizeBytes(),
                        leaderEpoch,
                        h.crc(),
                        h.attributes(),
                        h.lastOffsetDelta(),
                        h.baseTimestampMs(),
                        h.maxTimestampMs(),
                        h.producerId(),
                        h.producerEpoch(),
                        h.baseSequence(),
                        h.recordCount()),
                payload);
    }

    @Override
    public String toString() {
        return header.baseOffset() + "-" + header.lastOffset() + "@" + header.leaderEpoch() + ":" + payload;
    }
}
