package io.lograft.broker.log.buffer;

import io.lograft.broker.log.io.FileReservation;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A {@link LogFile} whose appends can wait in a write buffer. Users of this object see no difference: reads and the size
 * include the buffer, and a force, a close or any other change writes it first. Only code that opens the file by its name
 * needs {@link #stopBuffering}.
 *
 * <p>The file is buffered from {@link #reserve} until {@link #stopBuffering}, a truncation or its close. Thread-safe, with
 * one appending thread at a time. Lock order: {@code writing}, then the monitors of the file's end and of the pool.
 */
public final class BufferedLogFile implements LogFile {

    /** How an append gets into the file. */
    public enum Route {
        /** At once, so that it survives the end of the process. */
        UNBUFFERED,
        /** From the buffer into the page cache, for bytes that may be read soon. */
        CACHED,
        /** From the buffer past the page cache, which saves the kernel's copy. A later read has to wait for the disk. */
        DIRECT
    }

    private final LogFile file;

    /** Held during every change of the file, but not during an fsync. */
    private final Object writing = new Object();

    /** Null while the file is not buffered. It changes only under {@code writing}. */
    private final AtomicReference<BufferedFileEnd> end = new AtomicReference<>();

    /** Null unless the close has lost appends. Guarded by {@code writing}. */
    private IOException loss;

    /** Takes over an open file. */
    public BufferedLogFile(LogFile file) {
        this.file = file;
    }

    /**
     * Reserves disk space from the file's end up to this size, and buffers the appends within it from now on. Returns false
     * if the disk or the pool cannot do that. Appends beyond any earlier reservation then go straight to the file.
     */
    public boolean reserve(WriteBufferPool pool, long sizeBytes) throws IOException {
        if ((!isBuffered() && !pool.admits()) || !pool.mayReserve(Math.max(0, sizeBytes - sizeBytes()))) {
            return false;
        }
        BufferedFileEnd reserved;
        synchronized (writing) {
            reserved = end.get();
            if (reserved == null) {
                reserved = BufferedFileEnd.open(file, pool, sizeBytes).orElse(null);
                end.set(reserved);
            } else if (!reserved.extendTo(sizeBytes)) {
                return false;
            }
        }
        if (reserved == null) {
            return false;
        }
        // This can take an fsync, which an append must not wait for.
        pool.updateMarker();
        reserved.takeAppendsUpTo(sizeBytes);
        return true;
    }

    public boolean isBuffered() {
        return end.get() != null;
    }

    /** Returns true if this append may have to wait for a direct write, and so for the disk itself. */
    public boolean blocksToAppend(long position, int bytes) {
        BufferedFileEnd buffered = end.get();
        return buffered != null && buffered.blocksToAdd(position, bytes);
    }

    /** Adds bytes at the file's end. If the buffer has no room for them, they go to the file as by {@link #write}. */
    public void append(long position, ByteBuffer source, Route route) throws IOException {
        BufferedFileEnd buffered = end.get();
        if (buffered == null || route == Route.UNBUFFERED || !buffered.add(position, source, route)) {
            write(position, source);
        }
    }

    @Override
    public void write(long position, ByteBuffer... sources) throws IOException {
        synchronized (writing) {
            BufferedFileEnd buffered = end.get();
            if (buffered != null) {
                buffered.drain();
            }
            file.write(position, sources);
        }
    }

    /** Gets most of the appends to the disk, so that the next {@link #force} has little to do. It promises no durability. */
    public void writeBack() throws IOException {
        synchronized (writing) {
            BufferedFileEnd buffered = end.get();
            if (buffered != null && buffered.bypassesPageCache() && buffered.writePages()) {
                return;
            }
        }
        force();
    }

    @Override
    public void force() throws IOException {
        synchronized (writing) {
            if (loss != null) {
                // The journal must not take the closed file for complete, and drop its copy of these bytes.
                throw new IOException(path() + " was closed without its last appends: " + loss.getMessage());
            }
            BufferedFileEnd buffered = end.get();
            if (buffered != null) {
                buffered.writeAll();
            }
        }
        file.force();
    }

    /** Writes the buffer to the file, and returns its memory and its reserved space. After a failure the buffer is intact. */
    public void stopBuffering() throws IOException {
        Optional<WriteBufferPool> pool;
        synchronized (writing) {
            pool = finishEnd();
        }
        updateMarker(pool);
    }

    /** Returns the pool that has got a buffer back. */
    private Optional<WriteBufferPool> finishEnd() throws IOException {
        BufferedFileEnd buffered = end.get();
        if (buffered == null) {
            return Optional.empty();
        }
        buffered.finish();
        end.set(null);
        buffered.release();
        return Optional.of(buffered.pool());
    }

    private static void updateMarker(Optional<WriteBufferPool> pool) throws IOException {
        if (pool.isPresent()) {
            pool.get().updateMarker();
        }
    }

    /** Frees the disk space that an earlier process has reserved. The file must not be buffered. */
    public void freeFormerReservation() throws IOException {
        synchronized (writing) {
            Optional<FileReservation> former = file.openReservation();
            if (former.isPresent()) {
                former.get().close();
            }
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        Optional<WriteBufferPool> pool = Optional.empty();
        synchronized (writing) {
            if (end.get() != null && sizeBytes() > sizeBytes) {
                pool = finishEnd();
            }
            file.truncate(sizeBytes);
        }
        updateMarker(pool);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        BufferedFileEnd buffered = end.get();
        if (buffered == null) {
            return file.read(target, position);
        }
        BufferedFileEnd.Read parts = buffered.read(target, position);
        int count =
                parts.fileBytes() == 0 ? 0 : file.read(target.slice(target.position(), parts.fileBytes()), position);
        count += count == parts.fileBytes() ? parts.copiedBytes() : 0;
        target.position(target.position() + count);
        return count;
    }

    @Override
    public long sizeBytes() throws IOException {
        BufferedFileEnd buffered = end.get();
        long sizeBytes = buffered == null ? -1 : buffered.sizeBytes();
        return sizeBytes < 0 ? file.sizeBytes() : sizeBytes;
    }

    @Override
    public void evict(long bytes) {
        file.evict(bytes);
    }

    @Override
    public String path() {
        return file.path();
    }

    /** Writes the buffer first, so that a log which is opened again has all its records. The pool learns of a failure. */
    @Override
    public void close() throws IOException {
        Optional<WriteBufferPool> pool;
        synchronized (writing) {
            try (file) {
                pool = finishEndOrGiveUp();
            }
        }
        updateMarker(pool);
    }

    private Optional<WriteBufferPool> finishEndOrGiveUp() throws IOException {
        try {
            return finishEnd();
        } catch (IOException failed) {
            BufferedFileEnd unwritten = end.getAndSet(null);
            if (unwritten != null) {
                loss = failed;
                unwritten.giveUp(failed);
            }
            throw failed;
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
