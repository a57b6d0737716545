package io.lograft.table.column;

/**
 * Bounds the fields and elements of one record. A struct takes memory for all its fields, so a megabyte of empty
 * messages could fill the heap. Owned by: the table's thread.
 */
public final class CellBudget {
    public static final int CELLS_MAX = 2_000_000;

    private int left;

    /** The record becomes a row with an error. */
    public static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Exceeded() {
            super("it has more than " + CELLS_MAX + " fields and elements");
        }
    }

    public void beginRecord() {
        left = CELLS_MAX;
    }

    /** To be called before the cells are allocated. */
    public void take(int count) {
        left -= count;
        if (left < 0) {
            throw new Exceeded();
        }
    }
}
