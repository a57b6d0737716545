package io.lograft.broker.sim.queue;

import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A record of a queue's topic: a {@link KeyedRecord} with headers.
 *
 * @param id unique in the whole run, and kept in a header
 * @param key null if it has none
 * @param dueMs 0 if it has no delay
 */
record QueuedRecord(String id, String key, String value, long dueMs) {
    private static final String ID_HEADER = "id";
    private static final int DELAY_MS_MAX = 4_000;

    /** The records of a batch. They follow from its payload and the time at which it was first sent. */
    static List<QueuedRecord> of(String payload, int count, long sentAtMs, SimWorkload workload) {
        SplittableRandom random = new SplittableRandom(~payload.hashCode());
        List<QueuedRecord> records = new ArrayList<>();
        for (KeyedRecord keyed : KeyedRecord.of(0, count, payload)) {
            boolean hasKey = workload.compacts() || random.nextInt(10) > 0;
            long dueMs = random.nextInt(10) == 0 ? sentAtMs + random.nextInt(DELAY_MS_MAX) : 0;
            records.add(new QueuedRecord(
                    payload + "#" + keyed.offset(), hasKey ? keyed.key() : null, keyed.value(), dueMs));
        }
        return records;
    }

    static ByteBuffer encode(List<QueuedRecord> records, BatchOptions options) {
        BatchBuilder builder = new BatchBuilder(1 << 12);
        for (QueuedRecord record : records) {
            List<RecordHeader> headers = new ArrayList<>(List.of(new RecordHeader(ID_HEADER, bytes(record.id))));
            if (record.dueMs != 0) {
                headers.add(new RecordHeader(QueueScanSettings.DELIVER_AT_HEADER, bytes(Long.toString(record.dueMs))));
            }
            builder.append(SimBatch.TIMESTAMP_MS, bytes(record.key), bytes(record.value), headers);
        }
        return ByteBuffer.wrap(builder.build(options));
    }

    /** The records in these batches, by offset. */
    static Map<Long, QueuedRecord> decode(List<ByteBuffer> buffers) {
        Map<Long, QueuedRecord> found = new TreeMap<>();
        for (ByteBuffer bytes : buffers) {
            for (int at = bytes.position(); at < bytes.limit(); ) {
                RecordBatch batch = RecordBatch.at(bytes, at);
                for (RecordCursor records = batch.records(); records.advance(); ) {
                    found.put(records.record().offset(), decode(records.record()));
                }
                at += batch.sizeBytes();
            }
        }
        return found;
    }

    private static QueuedRecord decode(DecodedRecord record) {
        Map<String, String> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), text(header.value())));
        return new QueuedRecord(
                headers.get(ID_HEADER),
                record.hasKey() ? text(record.key()) : null,
                record.hasValue() ? text(record.value()) : null,
                Long.parseLong(headers.getOrDefault(QueueScanSettings.DELIVER_AT_HEADER, "0")));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
