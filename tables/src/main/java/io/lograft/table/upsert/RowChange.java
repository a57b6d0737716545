package io.lograft.table.upsert;

import io.lograft.table.commit.ChangeOrder;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What one record does to a table.
 *
 * @param index the record's place in its round
 * @param key the bytes of its {@link RowKey}; null for a truncation
 * @param formerKey the key that the row had before. It differs if an update has changed the primary key
 * @param leftOut the ids of the columns whose values the record leaves out, because they have not changed
 * @param isOfOtherTable true if it comes from another source table than the truncations
 */
public record RowChange(
        int index,
        Kind kind,
        ChangeOrder order,
        ByteBuffer key,
        ByteBuffer formerKey,
        List<Integer> leftOut,
        boolean isOfOtherTable) {
    public enum Kind {
        UPSERT,

        /** Debezium's deletion, which a tombstone usually follows. */
        DELETE,
        TOMBSTONE,
        TRUNCATE
    }

    public static RowChange truncation(int index, ChangeOrder order) {
        return new RowChange(index, Kind.TRUNCATE, order, null, null, List.of(), false);
    }
}
