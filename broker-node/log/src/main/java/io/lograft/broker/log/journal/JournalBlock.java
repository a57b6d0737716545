package io.lograft.broker.log.journal;

import io.lograft.broker.log.io.DirectIo;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The header of a block of the write-ahead journal. A block holds the entries that one fsync makes durable.
 *
 * <p>A block fills whole pages. So a torn write cannot reach an earlier block, the OS never has to read a page before
 * overwriting it, and a reader can find the blocks after a damaged one.
 *
 * @param sequence the block's number, counted from 0
 * @param neededFrom the batches of all blocks below this sequence are durable in their segments
 * @param entriesBytes the size of the entries, without the padding
 */
public record JournalBlock(long sequence, long neededFrom, int entriesBytes) {
    static final int PAGE_BYTES = DirectIo.PAGE_BYTES;
    static final int HEADER_BYTES = 36;
    static final int SIZE_BYTES_MAX = 1 << 20;

    /** The letters {@code LGJ1}. */
    private static final int MAGIC = 0x4c474a31;

    private static final int CRC_POSITION = 4;
    private static final int CHECKED_FROM = 8;

    /** The size of a block with so many bytes of entries. */
    static int sizeBytes(int entriesBytes) {
        return Math.ceilDiv(HEADER_BYTES + entriesBytes, PAGE_BYTES) * PAGE_BYTES;
    }

    /** The header at the start of the buffer, not yet verified. Empty if no block of that journal begins there. */
    static Optional<JournalBlock> peek(ByteBuffer bytes, JournalId journal) {
        if (bytes.limit() < HEADER_BYTES || bytes.getInt(0) != MAGIC) {
            return Optional.empty();
        }
        ByteBuffer fields = bytes.slice(CHECKED_FROM, HEADER_BYTES - CHECKED_FROM);
        boolean isOurs = fields.getLong() == journal.value();
        JournalBlock block = new JournalBlock(fields.getLong(), fields.getLong(), fields.getInt());
        boolean fits = block.entriesBytes >= 0 && block.entriesBytes <= SIZE_BYTES_MAX - HEADER_BYTES;
        return isOurs && fits ? Optional.of(block) : Optional.empty();
    }

    /** Returns true if the buffer holds this whole block with a valid checksum. */
    boolean isWholeIn(ByteBuffer bytes) {
        return bytes.limit() >= HEADER_BYTES + entriesBytes && bytes.getInt(CRC_POSITION) == checksum(bytes);
    }

    /** Completes a buffer that has the entries in their place, and returns the pages to write. */
    ByteBuffer seal(ByteBuffer buffer, JournalId journal, Optional<JournalBlockSummary> recap) {
        ByteBuffer pages = buffer.clear()
                .slice(
                        0,
                        sizeBytes(entriesBytes
                                + recap.map(JournalBlockSummary::sizeBytes).orElse(0)));
        pages.putInt(MAGIC).putInt(0).putLong(journal.value());
        pages.putLong(sequence).putLong(neededFrom).putInt(entriesBytes);
        pages.position(HEADER_BYTES + entriesBytes);
        recap.ifPresent(before -> before.write(this, pages));
        pages.put(JournalFile.zeros(pages.remaining()));
        return pages.putInt(CRC_POSITION, checksum(pages)).flip();
    }

    private int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(CHECKED_FROM, HEADER_BYTES - CHECKED_FROM + entriesBytes));
        return (int) crc.getValue();
    }
}
