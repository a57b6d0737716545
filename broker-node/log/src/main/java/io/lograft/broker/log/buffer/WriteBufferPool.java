package io.lograft.broker.log.buffer;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.Optional;

/**
 * Decides which files of a log directory get a write buffer. The file {@link #MARKER} exists while any may have appends in
 * one. So a process that finds it at its start knows that appends may be lost, even if the machine has kept running. That
 * evidence stays until {@link #lossesReported}, and no file gets a buffer before.
 *
 * <pre>
 * marker              event                            next
 * ABSENT, UNCERTAIN   it is needed, and created        DURABLE, or UNCERTAIN after a failure
 * DURABLE, UNCERTAIN  it is not needed, and deleted    ABSENT, or UNCERTAIN after a failure
 * </pre>
 *
 * <p>Thread-safe. Lock order: {@code marking}, then this object's monitor, which is never held during a call to the disk.
 */
public final class WriteBufferPool {
    /** The name of the empty marker file in the log directory. It has no dot, so that {@code mv *} takes it along. */
    public static final String MARKER = "write-buffers";

    /** A disk with less free space, or with less than a quarter if that is smaller, keeps it for records. */
    private static final long FREE_BYTES_MIN = 1L << 30;

    private enum Marker {
        ABSENT,
        /** The file may exist, and may not be durable. An earlier process or a failed change has left it. */
        UNCERTAIN,
        DURABLE
    }

    private final FileStore store;
    private final boolean wasInUseAtStart;
    private final ChunkPool chunks = new ChunkPool();
    private final Object marking = new Object();

    /** Guarded by {@code marking}. */
    private Marker marker;

    // The rest is guarded by this object's monitor.
    private boolean isFormerLossUnreported;

    /** The buffers that were taken and not returned. It is 0 while a former loss is unreported, and never again after a loss. */
    private int bufferCount;

    private long refusalCount;

    /** Present once a file was closed with appends that could not be written. */
    private Optional<IOException> loss = Optional.empty();

    /** Reads the marker of a locked log directory. The pool has no memory until {@link #configure}. */
    public WriteBufferPool(FileStore store) throws IOException {
        this.store = store;
        this.wasInUseAtStart = store.exists(MARKER);
        this.isFormerLossUnreported = wasInUseAtStart;
        this.marker = wasInUseAtStart ? Marker.UNCERTAIN : Marker.ABSENT;
    }

    /** Returns true if an earlier process had ended with buffers in use, and that was not reported by this start. */
    public boolean wasInUseAtStart() {
        return wasInUseAtStart;
    }

    /** Sets the sizes, once. */
    public void configure(WriteBufferConfig config) {
        chunks.configure(config);
    }

    public WriteBufferConfig config() {
        return chunks.config();
    }

    /** Returns the memory that the buffers have now. */
    public long usedBytes() {
        return chunks.usedBytes();
    }

    /** Deletes an earlier process's marker. Must be called once the cluster no longer relies on what that may have lost. */
    public void lossesReported() throws IOException {
        synchronized (this) {
            isFormerLossUnreported = false;
        }
        updateMarker();
    }

    /** Throws if this process has lost buffered appends. No log may be opened again then, because only a start reports that. */
    public synchronized void requireNoLoss() throws IOException {
        if (loss.isPresent()) {
            throw new IOException(store + ": buffered records could not be written: " + DiskFault.describe(loss.get()));
        }
    }

    /** Returns how many files have a buffer now. */
    public synchronized int bufferCount() {
        return bufferCount;
    }

    /** Returns how often a file has asked for a buffer while all were in use. */
    public synchronized long refusalCount() {
        return refusalCount;
    }

    /** Returns true if a further file could get a buffer now, and otherwise counts the refusal. */
    synchronized boolean admits() {
        boolean isFull = bufferCount >= config().buffersMax();
        refusalCount += isFull ? 1 : 0;
        return !isFull && !isFormerLossUnreported;
    }

    /** Returns false if the disk would be nearly full with so many more bytes reserved. */
    boolean mayReserve(long bytes) throws IOException {
        return store.usableBytes() - bytes >= Math.min(FREE_BYTES_MIN, store.totalBytes() / 4);
    }

    /** Returns an empty buffer, unless too many files have one. It must take no append before {@link #updateMarker}. */
    synchronized Optional<WriteBuffer> take() {
        if (!admits()) {
            return Optional.empty();
        }
        bufferCount++;
        return Optional.of(new WriteBuffer(chunks));
    }

    /** Counts a buffer as returned. Its file has all its appends. */
    synchronized void returned() {
        Check.that(bufferCount > (loss.isPresent() ? 1 : 0), "a write buffer is returned that was lost or not taken");
        bufferCount--;
    }

    /** Records that a buffer's appends are lost. It is never counted as returned, so the marker stays. */
    synchronized void lost(IOException cause) {
        Check.that(bufferCount > 0, "a write buffer is lost that was not taken");
        loss = Optional.of(cause);
    }

    /** Creates the marker durably if a buffer is taken, and otherwise deletes it. */
    void updateMarker() throws IOException {
        synchronized (marking) {
            Marker wanted = needsMarker() ? Marker.DURABLE : Marker.ABSENT;
            if (marker == wanted) {
                return;
            }
            marker = Marker.UNCERTAIN;
            if (wanted == Marker.DURABLE) {
                store.open(MARKER, FileStore.OpenMode.REPLACE).close();
                store.syncDirectory("");
            } else {
                store.delete(MARKER);
            }
            marker = wanted;
        }
    }

    private synchronized boolean needsMarker() {
        return isFormerLossUnreported || bufferCount > 0;
    }
}
