package io.lograft.table.upsert;

import io.lograft.table.commit.ChangeOrder;
import java.nio.ByteBuffer;

/**
 * What one record does to a table.
 *
 * @param index the record's place in its round
 * @param key the bytes of its {@link RowKey}; null for a truncation
 * @param insertedUs see {@link DebeziumEnvelope#insertedUs}
 * @param isOfOtherTable true if it comes from another source table than the truncations
 */
public record RowChange(
        int index, Kind kind, ChangeOrder order, ByteBuffer key, long insertedUs, boolean isOfOtherTable) {
    public enum Kind {
        UPSERT,

        /** Debezium's deletion, which a tombstone usually follows. */
        DELETE,
        TOMBSTONE,
        TRUNCATE
    }

    public static RowChange truncation(int index, ChangeOrder order) {
        return new RowChange(index, Kind.TRUNCATE, order, null, ChangeOrder.NO_TIME, false);
    }
}
