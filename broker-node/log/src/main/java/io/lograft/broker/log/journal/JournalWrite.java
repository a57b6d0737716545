package io.lograft.broker.log.journal;

import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Record batches that were written to a segment but not fsynced, and wait for the log directory's write-ahead journal
 * to make them durable. Not thread-safe.
 */
public final class JournalWrite {
    private final JournalEntry entry;
    private final LogFile segment;
    private final List<ByteBuffer> batches;
    private boolean hasNewFileName;
    private boolean isDurable;

    /** Creates a write whose batches are read back from the segment. */
    public JournalWrite(JournalEntry entry, LogFile segment) {
        this(entry, segment, List.of());
    }

    /**
     * Creates a write.
     *
     * @param batches all bytes of the entry, or no buffer if they are no longer in memory
     */
    public JournalWrite(JournalEntry entry, LogFile segment, List<ByteBuffer> batches) {
        this.batches = batches;
        this.entry = entry;
        this.segment = segment;
    }

    public JournalEntry entry() {
        return entry;
    }

    /** Records that the batches rely on a new file in their segment's folder, once the journal has dropped them. */
    public JournalWrite withNewFileName() {
        hasNewFileName = true;
        return this;
    }

    JournalSpaceReclaimTask.Unforced unforced() {
        return new JournalSpaceReclaimTask.Unforced(segment, hasNewFileName);
    }

    /**
     * Adds the entry and its batches to a block. Returns false and leaves the block unchanged if the segment cannot be
     * read.
     */
    boolean copyTo(ByteBuffer block) {
        int batchesAt = block.position() + JournalEntry.HEADER_BYTES;
        ByteBuffer target = block.slice(batchesAt, entry.sizeBytes());
        if (batches.isEmpty() && !readBack(target)) {
            return false;
        }
        batches.forEach(bytes -> target.put(bytes.duplicate()));
        entry.write(block);
        block.position(batchesAt + entry.sizeBytes());
        return true;
    }

    private boolean readBack(ByteBuffer target) {
        try {
            return segment.read(target, entry.position()) == entry.sizeBytes();
        } catch (IOException unreadable) {
            // The log forces the segment itself then, and learns whether it was closed or has failed.
            return false;
        }
    }

    void madeDurable() {
        isDurable = true;
    }

    /** Returns true once the journal has fsynced this write's batches. Stays false if the journal has declined them. */
    public boolean isDurable() {
        return isDurable;
    }
}
