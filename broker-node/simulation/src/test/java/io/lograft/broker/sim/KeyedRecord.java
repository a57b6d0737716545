package io.lograft.broker.sim;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A record of a compacted topic. A batch has its payload as the value of one key, and tombstones of other keys behind
 * it. The keys follow from the payload, so a {@link SimBatch} is enough to know its records.
 *
 * @param value null for a tombstone
 */
public record KeyedRecord(long offset, String key, String value) {
    /** These keys are written all the time, so whole batches are superseded. */
    private static final int HOT_KEYS = 8;

    /** These keys rest long enough for their tombstones to expire. */
    private static final int COLD_KEYS = 1_000;

    /** The records that a batch had when it was written. */
    static List<KeyedRecord> of(SimBatch batch) {
        return of(batch.header().baseOffset(), batch.header().recordCount(), batch.payload());
    }

    public static List<KeyedRecord> of(long baseOffset, int count, String payload) {
        SplittableRandom random = new SplittableRandom(payload.hashCode());
        List<KeyedRecord> records = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int key = random.nextInt(random.nextBoolean() ? HOT_KEYS : COLD_KEYS);
            records.add(new KeyedRecord(baseOffset + i, "k" + key, i == 0 ? payload : null));
        }
        return records;
    }

    /** The bytes of such a batch of an idempotent producer. */
    static ByteBuffer encode(long producerId, int baseSequence, int count, String payload) {
        return encode(BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, baseSequence), count, payload);
    }

    public static ByteBuffer encode(BatchOptions options, int count, String payload) {
        BatchBuilder builder = new BatchBuilder(1 << 12);
        for (KeyedRecord record : of(0, count, payload)) {
            builder.append(SimBatch.TIMESTAMP_MS, bytes(record.key), bytes(record.value));
        }
        return ByteBuffer.wrap(builder.build(options));
    }

    /** The records that the batches in a buffer have now, without markers. */
    public static List<KeyedRecord> decode(ByteBuffer bytes) {
        List<KeyedRecord> found = new ArrayList<>();
        for (int at = bytes.position();
                at < bytes.limit();
                at += BatchHeader.read(bytes, at).sizeBytes()) {
            RecordCursor records = RecordBatch.at(bytes, at).records();
            while (!BatchHeader.read(bytes, at).isControl() && records.advance()) {
                DecodedRecord record = records.record();
                found.add(new KeyedRecord(
                        record.offset(), text(record.key()), record.hasValue() ? text(record.value()) : null));
            }
        }
        return found;
    }

    public boolean isTombstone() {
        return value == null;
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
