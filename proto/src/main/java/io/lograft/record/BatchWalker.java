package io.lograft.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Iterates over the record batches of a segment file through a read-ahead window. It also handles messages of formats 0
 * and 1, whose offset, length and magic are at the same positions.
 *
 * <p>What counts as damage depends on the caller: a broker's log must be complete and without gaps, a dump shows
 * whatever it can, and Kafka's files may end in zeros. So a {@link DamagePolicy} checks each batch, and the walk stops
 * at the first damage. Single-use and not thread-safe.
 *
 * @param <X> what reading the file may throw
 */
public final class BatchWalker<X extends Exception> {
    /** Size of the offset, length and magic with which every format begins. */
    public static final int PREFIX_BYTES = BatchHeader.MAGIC_POSITION + 1;

    private static final int SMALL_WINDOW_BYTES = 4 << 10;

    /** The file. */
    @FunctionalInterface
    public interface Source<X extends Exception> {
        /** Fills the buffer from a position, as far as the file goes. Returns the number of bytes read. */
        int read(ByteBuffer target, long position) throws X;
    }

    /** Decides whether the walk can continue. */
    @FunctionalInterface
    public interface DamagePolicy<X extends Exception> {
        /**
         * Describes the damage at the walker's position, or returns null if a batch is there. It must not accept a
         * stated size that is less than {@link #PREFIX_BYTES} or more than the bytes that are left.
         */
        String damageAt(BatchWalker<X> walker) throws X;
    }

    private final Source<X> source;
    private final DamagePolicy<X> policy;
    private final long endPosition;
    private final int windowBytes;
    private final CRC32C crc = new CRC32C();
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowPosition;
    private long position;
    private long nextPosition;

    /** Size of the batch accepted last, 0 before the first. */
    private int lastSizeBytes;

    private String damage;

    /**
     * Creates a walker that stands before its first batch.
     *
     * @param position where a batch begins
     * @param endPosition where the walk ends
     * @param windowBytes how much is read ahead; the window grows only if more is {@linkplain #load loaded}
     */
    public BatchWalker(Source<X> source, DamagePolicy<X> policy, long position, long endPosition, int windowBytes) {
        this.source = source;
        this.policy = policy;
        this.position = position;
        this.nextPosition = position;
        this.endPosition = endPosition;
        this.windowBytes = windowBytes;
    }

    /** Moves to the next batch. False at the end, and at damage. */
    public boolean next() throws X {
        position = nextPosition;
        if (damage != null || position >= endPosition) {
            return false;
        }
        damage = policy.damageAt(this);
        if (damage != null) {
            return false;
        }
        lastSizeBytes = (int) statedSizeBytes();
        nextPosition += lastSizeBytes;
        return true;
    }

    /** Why the walk has stopped before its end, or null. */
    public String damage() {
        return damage;
    }

    /** Where the current batch begins. Once the walk has stopped, where the damage or the end is. */
    public long position() {
        return position;
    }

    /** Where the batch accepted last ends, or where the walk began. */
    public long nextPosition() {
        return nextPosition;
    }

    /** The bytes from the position to the end of the walk. */
    public long bytesLeft() {
        return endPosition - position;
    }

    // ---- the current batch

    /** Brings the first bytes of the batch into the window. False if the file or the walk ends before. */
    public boolean load(int count) throws X {
        if (isLoaded(position, count)) {
            return true;
        }
        fill(position, Math.max(count, readAheadBytes(count)));
        return count <= window.limit();
    }

    /** The format of the batch. Its prefix must be loaded. */
    public byte magic() {
        return window.get(start() + BatchHeader.MAGIC_POSITION);
    }

    /** The size that the batch claims to have, which may be any number. Its prefix must be loaded. */
    public long statedSizeBytes() {
        return (long) window.getInt(start() + BatchHeader.LENGTH_POSITION) + BatchHeader.LOG_OVERHEAD_BYTES;
    }

    /** The header of a batch of format 2, which must be loaded. */
    public BatchHeader header() {
        return BatchHeader.read(window, start());
    }

    /** The first bytes of the batch, which must be loaded. They are valid until the window moves. */
    public ByteBuffer loaded(int count) {
        return window.slice(start(), count);
    }

    /** Copies the accepted batch into a new array. Bytes beyond the file's end are zero. */
    public ByteBuffer copy() throws X {
        ByteBuffer copy = ByteBuffer.allocate(lastSizeBytes);
        if (isLoaded(position, lastSizeBytes)) {
            copy.put(loaded(lastSizeBytes));
        } else {
            source.read(copy, position);
        }
        return copy.clear();
    }

    /**
     * Verifies the batch with this header. A batch that is not loaded is read piece by piece, so that a damaged length
     * costs no memory. Nothing of it stays loaded then, so a policy must load the whole batch first.
     */
    public boolean hasValidChecksum(BatchHeader header) throws X {
        crc.reset();
        long at = position + BatchHeader.ATTRIBUTES_POSITION;
        long end = position + header.sizeBytes();
        while (at < end) {
            if (!isLoaded(at, 1)) {
                fill(at, windowBytes);
            }
            int from = (int) (at - windowPosition);
            int count = (int) Math.min(end - at, window.limit() - from);
            if (count == 0) {
                // The file was truncated during the walk.
                return false;
            }
            crc.update(window.array(), from, count);
            at += count;
        }
        return (int) crc.getValue() == header.crc();
    }

    // ---- the window

    private int readAheadBytes(int count) {
        if (lastSizeBytes == 0) {
            // Most walks begin at an index entry, and end at their first batch.
            return Math.min(SMALL_WINDOW_BYTES, windowBytes);
        }
        // Among large batches, reading ahead of a header would mostly fetch records that are skipped.
        boolean isSparse = lastSizeBytes > SMALL_WINDOW_BYTES && count <= SMALL_WINDOW_BYTES;
        return isSparse ? BatchHeader.SIZE_BYTES : windowBytes;
    }

    private boolean isLoaded(long from, int count) {
        return from >= windowPosition && from + count <= windowPosition + window.limit();
    }

    private void fill(long from, int count) throws X {
        int readable = (int) Math.min(count, endPosition - from);
        if (window.capacity() < readable) {
            window = ByteBuffer.allocate(Math.max(readable, SMALL_WINDOW_BYTES));
        }
        window.clear().limit(readable);
        windowPosition = from;
        window.limit(source.read(window, from));
    }

    private int start() {
        return (int) (position - windowPosition);
    }
}
