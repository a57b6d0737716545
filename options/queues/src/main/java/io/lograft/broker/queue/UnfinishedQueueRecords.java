package io.lograft.broker.queue;

import io.lograft.model.OffsetGaps;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The records of one partition that a queue has not finished: some single records, and all from an offset on. It is what
 * a restore point or a mirror keeps of the queue's state. Attempts, leases and pauses are left out. Immutable, and held
 * in its encoded form, because a restore point has those of all queues.
 */
public final class UnfinishedQueueRecords {
    /** The most single records. Their pages fit into one request to the store. */
    public static final int ENTRIES_MAX = 32_768;

    /** A mirror stores them again every few seconds, so it copies fewer. */
    public static final int MIRRORED_ENTRIES_MAX = 2_048;

    /** No log comes near this offset, and no sum of two such offsets overflows. */
    private static final long OFFSET_MAX = 1L << 60;

    private static final int ENTRY_BYTES_MAX = 30;
    private static final byte[] NO_BYTES = {};

    /**
     * An unfinished record. {@code keyHash} and {@code dueMs} are 0 if the queue has no order, or the record no delay.
     */
    public record Entry(long offset, long keyHash, long dueMs) {
        /** A record that has had an attempt is past its delay, and its due time is that of a retry. */
        public static Entry of(long offset, long keyHash, int attempts, long dueMs) {
            return new Entry(offset, keyHash, attempts == 0 ? dueMs : 0);
        }
    }

    private final long startOffset;
    private final byte[] encoded;

    private UnfinishedQueueRecords(long startOffset, byte[] encoded) {
        this.startOffset = startOffset;
        this.encoded = encoded;
    }

    public static UnfinishedQueueRecords allFrom(long offset) {
        return new UnfinishedQueueRecords(offset, NO_BYTES);
    }

    /**
     * Creates the state with these ascending entries, and all records from {@code next} on. If there are too many entries,
     * everything after the oldest ones counts as unfinished. A key's records are then repeated in their order, up to its
     * last one.
     */
    public static UnfinishedQueueRecords of(List<Entry> entries, long next, int entriesMax) {
        long end = entries.size() > entriesMax
                ? Math.min(next, entries.get(entriesMax).offset())
                : next;
        int count = entries.size();
        // Entries that lead up to the end without a gap say nothing, and equal states must have equal bytes.
        while (count > 0 && entries.get(count - 1).offset() >= end - 1) {
            end = Math.min(end, entries.get(--count).offset());
        }
        if (count == 0) {
            return allFrom(end);
        }
        long start = entries.getFirst().offset();
        ByteBuffer out = ByteBuffer.allocate((count + 1) * ENTRY_BYTES_MAX);
        putNumber(out, end - start);
        long previous = start;
        for (Entry entry : entries.subList(0, count)) {
            putNumber(out, entry.offset() - previous);
            putNumber(out, entry.keyHash());
            putNumber(out, entry.dueMs());
            previous = entry.offset();
        }
        return new UnfinishedQueueRecords(start, Arrays.copyOf(out.array(), out.position()));
    }

    /** Reads the result of {@link #encode}. Throws IllegalArgumentException for any other bytes. */
    public static UnfinishedQueueRecords decode(long startOffset, byte[] bytes) {
        if (bytes.length == 0) {
            return allFrom(startOffset);
        }
        UnfinishedQueueRecords read = new UnfinishedQueueRecords(startOffset, bytes);
        try {
            if (bytes.length <= (ENTRIES_MAX + 1) * ENTRY_BYTES_MAX && read.isAscending()) {
                UnfinishedQueueRecords checked = of(read.entries(), read.next(), ENTRIES_MAX);
                if (checked.equals(read)) {
                    return checked;
                }
            }
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException("the list of a queue's unfinished records is cut short", truncated);
        }
        throw new IllegalArgumentException("the list of a queue's unfinished records is malformed or too long");
    }

    private boolean isAscending() {
        long previous = -1;
        for (Entry entry : entries()) {
            if (entry.offset() <= previous) {
                return false;
            }
            previous = entry.offset();
        }
        return previous < next() && next() <= OFFSET_MAX;
    }

    /**
     * Returns what is known beyond the {@link #startOffset}, which is nothing unless it {@link #hasFinishedRecords}.
     */
    public byte[] encode() {
        return encoded.clone();
    }

    /** Returns the offset below which every record is finished. */
    public long startOffset() {
        return startOffset;
    }

    /** Returns true if records above the start are finished too. */
    public boolean hasFinishedRecords() {
        return encoded.length > 0;
    }

    /** Returns the offset from which every record is unfinished. */
    public long next() {
        return hasFinishedRecords() ? startOffset + getNumber(ByteBuffer.wrap(encoded)) : startOffset;
    }

    /** Returns the unfinished records below {@link #next}, ascending. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(encoded);
        if (in.hasRemaining()) {
            getNumber(in);
        }
        long offset = startOffset;
        while (in.hasRemaining()) {
            offset += getNumber(in);
            entries.add(new Entry(offset, getNumber(in), getNumber(in)));
        }
        return entries;
    }

    /** Returns the state for a log that ends at this offset, and gets other records from there on. */
    public UnfinishedQueueRecords upTo(long endOffset) {
        return endOffset >= next() ? this : of(entries(), endOffset, ENTRIES_MAX);
    }

    /** Returns the state for a log that starts at this offset. */
    public UnfinishedQueueRecords from(long offset) {
        return offset <= startOffset
                ? this
                : of(
                        entries().stream()
                                .filter(entry -> entry.offset() >= offset)
                                .toList(),
                        Math.max(offset, next()),
                        ENTRIES_MAX);
    }

    /** Counts the unfinished records below an offset. */
    public long countBelow(long offset, OffsetGaps gaps) {
        return entries().stream().filter(entry -> entry.offset() < offset).count() + gaps.countBetween(next(), offset);
    }

    /** Writes seven bits a byte, the lowest first. All bytes but the last have their top bit set. */
    private static void putNumber(ByteBuffer out, long number) {
        long rest = number;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long getNumber(ByteBuffer in) {
        long number = 0;
        byte next = -1;
        for (int shift = 0; next < 0; shift += 7) {
            next = in.get();
            number |= (long) (next & 0x7f) << shift;
        }
        return number;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof UnfinishedQueueRecords that
                && startOffset == that.startOffset
                && Arrays.equals(encoded, that.encoded);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(startOffset) + Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return hasFinishedRecords()
                ? startOffset + " (" + entries().size() + " below " + next() + ")"
                : Long.toString(startOffset);
    }
}
