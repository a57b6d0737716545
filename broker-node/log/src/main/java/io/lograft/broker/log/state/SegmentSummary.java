package io.lograft.broker.log.state;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A summary of a log segment up to an offset. It lets the broker open the segment without reading the log file or the
 * indexes, and detect a truncated index. The summary is stored at the end of that offset's producer snapshot, with its
 * own checksum.
 *
 * @param baseOffset the segment's base offset
 * @param nextOffset the offset after the last batch that the summary covers
 * @param lastEpoch the leader epoch of the last batch
 * @param sizeBytes the size of the batches in the log file
 * @param entries how many entries the index files have
 * @param aborts the count and checksum of the aborted transactions; stored only if there are any, which a different
 *     format tag indicates
 */
public record SegmentSummary(
        long baseOffset, long nextOffset, int lastEpoch, int sizeBytes, Entries entries, Times times, Aborts aborts) {

    /** The count of entries in the {@code .txnindex} file up to the offset, and their CRC-32C. */
    public record Aborts(int count, int crc) {
        public static final Aborts NONE = new Aborts(0, 0);
    }

    /** Counts of index entries up to the offset. */
    public record Entries(int offsets, int times) {}

    /**
     * Times in the segment up to the offset.
     *
     * @param maxMs the greatest timestamp
     * @param maxOffset last offset of the first batch that has it
     * @param firstAppendMs when its first batch was appended, by the clock of this broker
     */
    public record Times(long maxMs, long maxOffset, long firstAppendMs) {}

    /** Size of the encoded form without aborts. */
    public static final int SIZE_BYTES = 64;

    /** Size of the encoded form with aborts. */
    public static final int SIZE_BYTES_MAX = 72;

    /** {@code SEGS}. */
    private static final int TAG = 0x53454753;

    /** {@code SEGT}. */
    private static final int TAG_WITH_ABORTS = 0x53454754;

    private static final int CRC_BYTES = 4;

    /** Size of the encoded form of this summary. */
    public int encodedBytes() {
        return aborts.count() == 0 ? SIZE_BYTES : SIZE_BYTES_MAX;
    }

    /** Appends the encoded form to a buffer. */
    void encode(ByteBuffer target) {
        int from = target.position();
        target.putInt(aborts.count() == 0 ? TAG : TAG_WITH_ABORTS)
                .putLong(baseOffset)
                .putLong(nextOffset)
                .putInt(lastEpoch)
                .putInt(sizeBytes)
                .putInt(entries.offsets())
                .putInt(entries.times())
                .putLong(times.maxMs())
                .putLong(times.maxOffset())
                .putLong(times.firstAppendMs());
        if (aborts.count() > 0) {
            target.putInt(aborts.count()).putInt(aborts.crc());
        }
        target.putInt(crc(target.slice(from, encodedBytes() - CRC_BYTES)));
    }

    /** Reads the encoded form, which ends where the buffer ends; empty if it is not there, or damaged. */
    public static Optional<SegmentSummary> decodeLast(ByteBuffer buffer) {
        return decodeLast(buffer, TAG, SIZE_BYTES).or(() -> decodeLast(buffer, TAG_WITH_ABORTS, SIZE_BYTES_MAX));
    }

    private static Optional<SegmentSummary> decodeLast(ByteBuffer buffer, int tag, int encodedBytes) {
        if (buffer.remaining() < encodedBytes) {
            return Optional.empty();
        }
        ByteBuffer bytes = buffer.slice(buffer.limit() - encodedBytes, encodedBytes);
        int crcPosition = encodedBytes - CRC_BYTES;
        boolean isWhole = bytes.getInt(0) == tag && bytes.getInt(crcPosition) == crc(bytes.slice(0, crcPosition));
        if (!isWhole) {
            return Optional.empty();
        }
        bytes.getInt();
        return Optional.of(new SegmentSummary(
                bytes.getLong(),
                bytes.getLong(),
                bytes.getInt(),
                bytes.getInt(),
                new Entries(bytes.getInt(), bytes.getInt()),
                new Times(bytes.getLong(), bytes.getLong(), bytes.getLong()),
                tag == TAG ? Aborts.NONE : new Aborts(bytes.getInt(), bytes.getInt())));
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
