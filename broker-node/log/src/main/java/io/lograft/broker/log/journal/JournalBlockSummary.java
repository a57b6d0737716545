package io.lograft.broker.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Lists the end offset of each partition log that has batches in one block of a log directory's write-ahead journal.
 * The list is stored in the following block, after that block's entries. So if a block is damaged, a recovery still
 * knows which logs are affected, and can check whether their segments have the batches.
 *
 * @param ends the next offset, by the number of the {@link JournaledSegmentMark} that identifies the log's segment
 */
record JournalBlockSummary(Map<Long, Long> ends) {
    static final JournalBlockSummary EMPTY = new JournalBlockSummary(Map.of());

    private static final int HEADER_BYTES = 8;
    private static final int END_BYTES = 16;

    static JournalBlockSummary of(List<JournalWrite> writes) {
        Map<Long, Long> ends = new LinkedHashMap<>();
        writes.forEach(write -> ends.merge(write.entry().mark(), write.entry().nextOffset(), Math::max));
        return new JournalBlockSummary(ends);
    }

    /** Reads the previous block's summary from this block. Returns empty if it was omitted or is damaged. */
    static Optional<JournalBlockSummary> readBehind(JournalContents.Block block, JournalContents.Source file)
            throws IOException {
        long position =
                block.position() + JournalBlock.HEADER_BYTES + block.header().entriesBytes();
        ByteBuffer header = JournalContents.bytes(file, position, HEADER_BYTES);
        int sizeBytes = header.limit() < HEADER_BYTES ? 0 : header.getInt(0);
        if (sizeBytes < HEADER_BYTES || sizeBytes > JournalBlock.SIZE_BYTES_MAX) {
            return Optional.empty();
        }
        ByteBuffer bytes = JournalContents.bytes(file, position + HEADER_BYTES, sizeBytes - HEADER_BYTES);
        if (header.getInt(Integer.BYTES) != checksum(block.header(), bytes.duplicate())) {
            return Optional.empty();
        }
        Map<Long, Long> ends = new LinkedHashMap<>();
        while (bytes.remaining() >= END_BYTES) {
            ends.put(bytes.getLong(), bytes.getLong());
        }
        return Optional.of(new JournalBlockSummary(ends));
    }

    int sizeBytes() {
        return HEADER_BYTES + ends.size() * END_BYTES;
    }

    void write(JournalBlock carrier, ByteBuffer pages) {
        int start = pages.position();
        pages.putInt(sizeBytes()).putInt(0);
        ends.forEach((mark, end) -> pages.putLong(mark).putLong(end));
        pages.putInt(
                start + Integer.BYTES,
                checksum(carrier, pages.slice(start + HEADER_BYTES, sizeBytes() - HEADER_BYTES)));
    }

    /** Computes the checksum. It includes the block's sequence, so that the remains of an older block do not match. */
    private static int checksum(JournalBlock carrier, ByteBuffer ends) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, carrier.sequence()));
        crc.update(ends);
        return (int) crc.getValue();
    }
}
