package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import java.io.IOException;

/**
 * Signals that a log file differs from what was written and flushed, so the replica must be repaired or refilled from
 * its peers.
 */
public sealed class CorruptLogException extends IOException permits DamagedRangeException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long position;
    private final long offset;

    /**
     * Creates the exception.
     *
     * @param file the file's path in its log directory
     * @param position the byte in the file at which the damage begins
     * @param offset the first offset that cannot be read
     * @param reason the kind of damage
     */
    public CorruptLogException(String file, long position, long offset, String reason) {
        this(
                file + " is damaged at position " + position + ", offset " + offset + ": " + reason,
                file,
                position,
                offset);
    }

    CorruptLogException(String message, String file, long position, long offset) {
        super(message);
        this.file = file;
        this.position = position;
        this.offset = offset;
    }

    public String file() {
        return file;
    }

    public long position() {
        return position;
    }

    public long offset() {
        return offset;
    }

    /** Returns true if a read has failed because of its file, which is damaged or unreadable. */
    static boolean isDamage(IOException failed) {
        return failed instanceof CorruptLogException
                || DiskFault.unreadableFile(failed).isPresent();
    }
}
