package io.lograft.broker.log.journal;

import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Record batches that were written to a segment but not fsynced, and wait for the log directory's write-ahead journal
 * to make them durable. Not thread-safe.
 */
public final class JournalWrite {
    private final JournalEntry entry;
    private final LogFile segment;
    private boolean isDurable;

    public JournalWrite(JournalEntry entry, LogFile segment) {
        this.entry = entry;
        this.segment = segment;
    }

    public JournalEntry entry() {
        return entry;
    }

    LogFile segment() {
        return segment;
    }

    /**
     * Adds the entry and its batches to a block. Returns false and leaves the block unchanged if the segment cannot be
     * read.
     */
    boolean copyTo(ByteBuffer block) {
        int batchesAt = block.position() + JournalEntry.HEADER_BYTES;
        try {
            if (segment.read(block.slice(batchesAt, entry.sizeBytes()), entry.position()) < entry.sizeBytes()) {
                return false;
            }
        } catch (IOException unreadable) {
            // The log forces the segment itself then, and learns whether it was closed or has failed.
            return false;
        }
        entry.write(block);
        block.position(batchesAt + entry.sizeBytes());
        return true;
    }

    void madeDurable() {
        isDurable = true;
    }

    /** Returns true once the journal has fsynced this write's batches. Stays false if the journal has declined them. */
    public boolean isDurable() {
        return isDurable;
    }
}
