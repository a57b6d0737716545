package io.lograft.broker.sim.combined;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** One record that a producer has sent, and what the {@link Ledger} knows of it. */
final class Write {
    private static final long TIMESTAMP_MS = 1_000;

    /** Unique in the run. */
    final int id;

    final Incarnation partition;
    final String key;
    /** Null for a tombstone. */
    final String value;

    final Optional<Fate> transaction;

    /** -1 until it is acknowledged or read. */
    long offset = -1;

    int leaderEpoch;

    Write(int id, Incarnation partition, String key, boolean isTombstone, Optional<Fate> transaction) {
        this.id = id;
        this.partition = partition;
        this.key = key;
        this.value = isTombstone ? null : "the value of the record with the number " + id;
        this.transaction = transaction;
    }

    Fate.Outcome outcome() {
        return transaction.map(fate -> fate.outcome).orElse(Fate.Outcome.COMMITTED);
    }

    static ByteBuffer encode(List<Write> batch, BatchOptions options) {
        BatchBuilder builder = new BatchBuilder(1 << 14);
        for (Write write : batch) {
            RecordHeader id = new RecordHeader(SeenRecord.ID_HEADER, bytes(Integer.toString(write.id)));
            if (!builder.append(TIMESTAMP_MS, bytes(write.key), bytes(write.value), List.of(id))) {
                throw new IllegalArgumentException("too many records for one batch: " + batch.size());
            }
        }
        return ByteBuffer.wrap(builder.build(options));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return "record " + id + " (" + key + (value == null ? " deleted" : "") + ") at " + partition + ":" + offset
                + transaction.map(fate -> " of " + fate).orElse("");
    }
}
