package io.lograft.broker.sim.combined;

import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A record as a reader gets it.
 *
 * @param leaderEpoch of its batch
 * @param id of its {@link Write}. A dead letter has that of its record
 * @param value null for a tombstone
 */
record SeenRecord(long offset, int leaderEpoch, int id, String key, String value) {
    static final String ID_HEADER = "id";

    /** The records of the batches that pass the test, without markers. */
    static List<SeenRecord> in(List<ByteBuffer> buffers, Predicate<BatchHeader> isWanted) {
        List<SeenRecord> found = new ArrayList<>();
        for (ByteBuffer bytes : buffers) {
            for (int at = bytes.position(); at < bytes.limit(); ) {
                RecordBatch batch = RecordBatch.at(bytes, at);
                if (isWanted.test(batch.header()) && !batch.header().isControl()) {
                    for (RecordCursor records = batch.records(); records.advance(); ) {
                        found.add(of(records.record(), batch.header().leaderEpoch()));
                    }
                }
                at += batch.sizeBytes();
            }
        }
        return found;
    }

    private static SeenRecord of(DecodedRecord record, int leaderEpoch) {
        RecordHeader id = record.headers().stream()
                .filter(header -> header.key().equals(ID_HEADER))
                .findFirst()
                .orElseThrow();
        return new SeenRecord(
                record.offset(),
                leaderEpoch,
                Integer.parseInt(text(id.value())),
                text(record.key()),
                record.hasValue() ? text(record.value()) : null);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
