package io.lograft.broker.log.buffer;

import io.lograft.broker.log.io.DirectIo;

/**
 * The sizes of one log directory's write buffers. All but the first follow from the size of a chunk, so that a test can
 * reach every case with a few small batches. The comments give the values of a broker.
 *
 * @param poolBytes the memory of all buffers, or 0 if no log is to have one
 * @param chunkBytes the unit in which a buffer takes memory, which is a multiple of 16
 */
public record WriteBufferConfig(long poolBytes, int chunkBytes) {
    private static final int PAGES_PER_CHUNK = 16;

    public static final WriteBufferConfig NONE = of(0);

    public WriteBufferConfig {
        if (poolBytes < 0 || chunkBytes <= 0 || chunkBytes % PAGES_PER_CHUNK != 0) {
            throw new IllegalArgumentException("write buffers of " + poolBytes + " bytes in chunks of " + chunkBytes);
        }
    }

    /** Returns a broker's sizes, with chunks of 64 KiB. */
    public static WriteBufferConfig of(long poolBytes) {
        return new WriteBufferConfig(poolBytes, PAGES_PER_CHUNK * DirectIo.PAGE_BYTES);
    }

    /** Returns the share of one log directory. Each has its own, so that a hung disk cannot take the others' memory. */
    public WriteBufferConfig dividedAmong(int directories) {
        return new WriteBufferConfig(poolBytes / Math.max(1, directories), chunkBytes);
    }

    int pageBytes() {
        return chunkBytes / PAGES_PER_CHUNK;
    }

    /** A buffer keeps so much of what it has written, 128 KiB, because the journal may have yet to copy that. */
    int keptBytes() {
        return 2 * chunkBytes;
    }

    /**
     * A segment whose appends go through the journal is written to the disk once in so many bytes, 512 KiB. Otherwise a turn
     * of the journal would write half of the journal's size at once, and every commit would wait behind that.
     */
    public int writeBackBytes() {
        return 8 * chunkBytes;
    }

    /** The logs' write-backs are spread out, so a buffer needs about one such interval on average. */
    int buffersMax() {
        return Math.clamp(poolBytes / writeBackBytes(), 0, Integer.MAX_VALUE);
    }

    /** A log gets a buffer once it has grown by so much within a second, 256 KiB. */
    public int busyBytes() {
        return 4 * chunkBytes;
    }

    /** A log gives its buffer back after a second in which it has grown by less than this, 32 KiB. */
    public int idleBytes() {
        return chunkBytes / 2;
    }

    /**
     * Returns how much disk space to reserve for a log that has grown by so much in the last second, which is 1 to 64 MiB.
     * It lasts for four seconds, because a disk that stalls cannot reserve more.
     */
    public long reservedBytes(long recentBytes) {
        return Math.clamp(4 * recentBytes, 16L * chunkBytes, 1_024L * chunkBytes);
    }
}
