package io.lograft.broker.queue.partition;

/**
 * Holds a queue's open (unfinished) records among 256 consecutive offsets. A page is also the unit in which they are
 * persisted.
 */
final class OpenQueueRecordPage {
    static final int OFFSETS = 256;
    static final int WORDS = OFFSETS / Long.SIZE;
    private static final int ROW = 16;

    final long number;

    /** A bit for each offset. */
    final long[] open = new long[WORDS];

    final long[] ready = new long[WORDS];
    int openCount;
    int readyCount;

    /** Rows are allocated when they are needed, as many pages have a single record. */
    private final OpenQueueRecord[][] rows = new OpenQueueRecord[OFFSETS / ROW][];

    OpenQueueRecordPage(long number) {
        this.number = number;
    }

    static long numberOf(long offset) {
        return offset / OFFSETS;
    }

    static int slotOf(long offset) {
        return (int) (offset % OFFSETS);
    }

    OpenQueueRecord at(int slot) {
        return rows[slot / ROW][slot % ROW];
    }

    /** Stores the record in an empty slot, or empties an occupied slot if the record is null. */
    void put(int slot, OpenQueueRecord record) {
        if (rows[slot / ROW] == null) {
            rows[slot / ROW] = new OpenQueueRecord[ROW];
        }
        rows[slot / ROW][slot % ROW] = record;
        flip(open, slot);
        openCount += record == null ? -1 : 1;
    }

    static void flip(long[] bits, int slot) {
        bits[slot / Long.SIZE] ^= 1L << slot;
    }

    /** The first set bit from this slot on, or -1. */
    static int next(long[] bits, int fromSlot) {
        long mask = -1L << fromSlot;
        for (int word = fromSlot / Long.SIZE; word < WORDS; word++) {
            if ((bits[word] & mask) != 0) {
                return word * Long.SIZE + Long.numberOfTrailingZeros(bits[word] & mask);
            }
            mask = -1L;
        }
        return -1;
    }
}
