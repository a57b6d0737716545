package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.directory.LogDirectory;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how many more bytes of records a disk accepts. Records are refused before the disk is completely full, so that
 * a reserve stays free for checkpoints, leader epoch files and the metadata quorum's files. The broker can therefore
 * keep running and serving reads, and accepts records again once space is freed. The free space is measured
 * periodically, and appends are counted in between. Thread-safe.
 */
public final class DiskSpaceBudget {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceBudget.class);
    private static final long RESERVE_BYTES_MAX = 64L << 20;
    /** A small disk's reserve is its size divided by this. */
    private static final int RESERVE_PART = 20;
    /** Writes resume once the reserve is free, plus the reserve divided by this. */
    private static final int RESUME_PART = 4;

    private final AtomicLong leftBytes = new AtomicLong(Long.MAX_VALUE);
    /** The bytes still available to {@link #takeFromHalfOfReserve}. */
    private final AtomicLong spareBytes = new AtomicLong(Long.MAX_VALUE);

    private volatile long quarterBytes;
    private volatile long withheldBytes;
    private volatile boolean isFull;
    /** Whether the disk was full at the last measurement. Owned by: storage thread. */
    private boolean isReportedFull;

    static long reserveBytes(long totalBytes) {
        return Math.min(RESERVE_BYTES_MAX, totalBytes / RESERVE_PART);
    }

    /** Measures the directory's free space, and logs when writes start or stop being refused. */
    public void measure(LogDirectory directory) {
        try {
            if (measured(directory.store().usableBytes(), directory.store().totalBytes())) {
                LOG.warn(
                        "{} has {} of {} bytes left: {}",
                        directory,
                        directory.store().usableBytes(),
                        directory.store().totalBytes(),
                        isFull
                                ? "writes are refused until there is space, reads continue"
                                : "records are accepted again");
            }
        } catch (IOException unknown) {
            LOG.warn("{} does not report its free space: {}", directory, unknown.toString());
        }
    }

    /** Records a measurement. Returns true if the disk has changed between full and not full. */
    boolean measured(long usableBytes, long totalBytes) {
        long reserve = reserveBytes(totalBytes) + withheldBytes;
        long wanted = isFull ? reserve + reserve / RESUME_PART : reserve;
        isFull = usableBytes <= wanted;
        leftBytes.set(isFull ? 0 : usableBytes - reserve);
        spareBytes.set(usableBytes - reserveBytes(totalBytes) / 2);
        quarterBytes = reserveBytes(totalBytes) / 4;
        boolean hasChanged = isFull != isReportedFull;
        isReportedFull = isFull;
        return hasChanged;
    }

    /** Returns true if the disk counts as full. Appends are then rejected until a measurement finds free space. */
    public boolean isFull() {
        return isFull;
    }

    /**
     * Reserves space for an append. If there is not enough, returns false and marks the disk as full for smaller
     * appends too, so that its state does not depend on the next batch's size.
     */
    boolean take(int bytes) {
        if (!isFull && leftBytes.addAndGet(-bytes) >= 0) {
            return true;
        }
        isFull = true;
        return false;
    }

    /** Takes room from the first half of the reserve, for an append that {@link #take} has refused. */
    boolean takeFromHalfOfReserve(int bytes) {
        return takeSpare(bytes, 0);
    }

    /** Takes space from the first quarter of the reserve, for an append that {@link #take} has refused. */
    boolean takeFromQuarterOfReserve(int bytes) {
        return takeSpare(bytes, quarterBytes);
    }

    /**
     * Takes room for what a compaction writes. It may be the only way to make room on a full disk, so it gets the first
     * quarter of the reserve there.
     */
    public boolean takeForCompaction(int bytes) {
        return !isFull || takeFromQuarterOfReserve(bytes);
    }

    /** Takes bytes from the reserve if at least {@code keptBytes} would remain. A refused attempt takes nothing. */
    private boolean takeSpare(int bytes, long keptBytes) {
        long neededBytes = keptBytes + bytes;
        return spareBytes.getAndUpdate(spare -> spare >= neededBytes ? spare - bytes : spare) >= neededBytes;
    }

    /** Withholds this many free bytes from records, in addition to the reserve. */
    public void withhold(long bytes) {
        withheldBytes = bytes;
    }

    /** Marks the disk as full after a write has run out of space, regardless of the last measurement. */
    void markFull() {
        isFull = true;
    }
}
