package io.lograft.broker.log.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The index of the aborted transactions whose markers are in one segment, in marker order. It also defines the format
 * of the {@code .txnindex} file, which is the same as Kafka's. Each transaction takes 32 to 64 bytes of memory.
 *
 * <p>Any thread may read an index. {@link #with} may be called only once on each instance, because the extended index
 * that it returns appends to the same array.
 */
public final class AbortIndex {
    public static final AbortIndex EMPTY = new AbortIndex(new long[0], 0);

    /** Size of an entry in the file. */
    public static final int ENTRY_BYTES = 34;

    private static final short VERSION = 0;
    private static final int FIELDS = 4;

    private final long[] fields;
    private final int count;

    private AbortIndex(long[] fields, int count) {
        this.fields = fields;
        this.count = count;
    }

    public int count() {
        return count;
    }

    public AbortedTransaction get(int index) {
        int at = index * FIELDS;
        return new AbortedTransaction(fields[at], fields[at + 1], fields[at + 2], fields[at + 3]);
    }

    /** The index with one more transaction, whose marker follows all others. */
    public AbortIndex with(AbortedTransaction aborted) {
        int at = count * FIELDS;
        long[] longer = at < fields.length ? fields : Arrays.copyOf(fields, Math.max(FIELDS, 2 * at));
        longer[at] = aborted.producerId();
        longer[at + 1] = aborted.firstOffset();
        longer[at + 2] = aborted.markerOffset();
        longer[at + 3] = aborted.stableOffset();
        return new AbortIndex(longer, count + 1);
    }

    /** A copy with the transactions whose markers lie below an offset. */
    public AbortIndex below(long offset) {
        int kept = countBelow(offset);
        return new AbortIndex(Arrays.copyOf(fields, kept * FIELDS), kept);
    }

    private int countBelow(long offset) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).markerOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Adds the transactions that overlap the offsets from {@code from} to below {@code end}. True if no later segment
     * can have one.
     */
    public boolean collect(long from, long end, List<AbortedTransaction> found) {
        for (int i = countBelow(from); i < count; i++) {
            AbortedTransaction aborted = get(i);
            if (aborted.firstOffset() < end) {
                found.add(aborted);
            }
            if (aborted.stableOffset() >= end) {
                return true;
            }
        }
        return false;
    }

    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(count * ENTRY_BYTES);
        for (int i = 0; i < count; i++) {
            bytes.putShort(VERSION);
            for (int field = 0; field < FIELDS; field++) {
                bytes.putLong(fields[i * FIELDS + field]);
            }
        }
        return bytes.array();
    }

    /** Returns this index's entry count and checksum, as stored in the segment's summary. */
    public SegmentSummary.Aborts summary() {
        return count == 0
                ? SegmentSummary.Aborts.NONE
                : new SegmentSummary.Aborts(count, crc(encode(), count * ENTRY_BYTES));
    }

    /** The index that a summary counts, from the first entries of a file; empty if they are missing or damaged. */
    public static Optional<AbortIndex> decode(byte[] file, SegmentSummary.Aborts expected) {
        long sizeBytes = (long) expected.count() * ENTRY_BYTES;
        if (sizeBytes > file.length || crc(file, (int) sizeBytes) != expected.crc()) {
            return Optional.empty();
        }
        AbortIndex index = EMPTY;
        for (AbortedTransaction aborted : entriesOf(file).subList(0, expected.count())) {
            index = index.with(aborted);
        }
        return Optional.of(index);
    }

    /** The whole entries of a file, unverified. */
    public static List<AbortedTransaction> entriesOf(byte[] file) {
        List<AbortedTransaction> entries = new ArrayList<>();
        for (ByteBuffer bytes = ByteBuffer.wrap(file); bytes.remaining() >= ENTRY_BYTES; ) {
            bytes.getShort();
            entries.add(new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return entries;
    }

    private static int crc(byte[] bytes, int sizeBytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, sizeBytes);
        return (int) crc.getValue();
    }
}
