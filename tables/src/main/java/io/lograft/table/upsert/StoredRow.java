package io.lograft.table.upsert;

import io.lograft.table.commit.ChangeOrder;
import java.util.Comparator;

/**
 * A row that a table has.
 *
 * @param order that of the record from which it came
 * @param file the URL of its data file
 * @param position its place in that file, from 0
 */
public record StoredRow(ChangeOrder order, String file, long position) {
    /** The order in which rows can be read with one pass over each file. */
    public static final Comparator<StoredRow> BY_PLACE =
            Comparator.comparing(StoredRow::file).thenComparingLong(StoredRow::position);
}
