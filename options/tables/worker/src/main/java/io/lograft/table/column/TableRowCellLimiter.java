package io.lograft.table.column;

/**
 * Limits the number of fields and elements in one row of an Iceberg table. A struct takes memory for all its fields, so
 * a megabyte of empty messages could otherwise fill the heap. Owned by: the table's thread.
 */
public final class TableRowCellLimiter {
    public static final int CELLS_MAX = 2_000_000;

    private int left;

    /** Thrown when a record exceeds the limit. It then becomes an error row. */
    public static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Exceeded() {
            super("it has more than " + CELLS_MAX + " fields and elements");
        }
    }

    public void beginRecord() {
        left = CELLS_MAX;
    }

    /** Counts cells, and throws at the limit. Call it before they are allocated. */
    public void take(int count) {
        left -= count;
        if (left < 0) {
            throw new Exceeded();
        }
    }
}
