package io.lograft.broker.log.buffer;

import io.lograft.broker.log.io.FileReservation;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A {@link LogFile} whose appends can wait in a write buffer. Users of this object see no difference: reads and the size
 * include the buffer, and a force, a close or any other change writes it first. Only code that opens the file by its name
 * needs {@link #stopBuffering}.
 *
 * <pre>
 * state       event                                               next state
 * Unbuffered  reserve gets disk space and a buffer                Buffered
 * Buffered    stopBuffering, a truncation or close writes it all  Unbuffered
 * Buffered    stopBuffering or a truncation fails to write        Buffered, but the buffer takes no more appends
 * Buffered    close fails to write                                Lost, which is final
 * </pre>
 *
 * <p>{@link BufferedFileEnd} has the steps within {@code Buffered}.
 *
 * <p>Thread-safe, with one appending thread at a time. Lock order: {@code writing}, then the monitors of the file's end and
 * of the pool.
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

    private sealed interface State {
        /** The file has all appends. It may be closed. */
        record Unbuffered() implements State {}

        /** The last appends may be only in this end's buffer. */
        record Buffered(BufferedFileEnd end) implements State {}

        /** The file was closed without its last appends. */
        record Lost(IOException cause) implements State {}
    }

    private static final State UNBUFFERED = new State.Unbuffered();

    private final LogFile file;

    /** Held during every change of the file, but not during an fsync. */
    private final Object writing = new Object();

    /**
     * Changes only under {@code writing}. Appends and reads do without that lock, so they may meet an end that has been closed
     * since. It then sends them to the file.
     */
    private final AtomicReference<State> state = new AtomicReference<>(UNBUFFERED);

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
        Optional<BufferedFileEnd> reserved;
        synchronized (writing) {
            reserved = switch (state.get()) {
                case State.Unbuffered() -> beginBuffering(pool, sizeBytes);
                case State.Buffered(BufferedFileEnd end) ->
                    end.extendTo(sizeBytes) ? Optional.of(end) : Optional.empty();
                case State.Lost _ -> throw new ClosedChannelException();
            };
        }
        if (reserved.isEmpty()) {
            return false;
        }
        // This can take an fsync, which an append must not wait for.
        pool.updateMarker();
        reserved.get().acceptAppendsUpTo(sizeBytes);
        return true;
    }

    private Optional<BufferedFileEnd> beginBuffering(WriteBufferPool pool, long sizeBytes) throws IOException {
        Optional<BufferedFileEnd> opened = BufferedFileEnd.open(file, pool, sizeBytes);
        opened.ifPresent(end -> state.set(new State.Buffered(end)));
        return opened;
    }

    public boolean isBuffered() {
        return state.get() instanceof State.Buffered;
    }

    /** Returns true if this append may have to wait for a direct write, and so for the disk itself. */
    public boolean blocksToAppend(long position, int bytes) {
        return state.get() instanceof State.Buffered(BufferedFileEnd end) && end.blocksToAdd(position, bytes);
    }

    /** Adds bytes at the file's end. If the buffer has no room for them, they go to the file as by {@link #write}. */
    public void append(long position, ByteBuffer source, Route route) throws IOException {
        boolean isTaken = route != Route.UNBUFFERED
                && state.get() instanceof State.Buffered(BufferedFileEnd end)
                && end.add(position, source, route);
        if (!isTaken) {
            write(position, source);
        }
    }

    @Override
    public void write(long position, ByteBuffer... sources) throws IOException {
        synchronized (writing) {
            if (state.get() instanceof State.Buffered(BufferedFileEnd end)) {
                end.drain();
            }
            file.write(position, sources);
        }
    }

    /** Gets most of the appends to the disk, so that the next {@link #force} has little to do. It promises no durability. */
    public void writeBack() throws IOException {
        synchronized (writing) {
            if (state.get() instanceof State.Buffered(BufferedFileEnd end)
                    && end.bypassesPageCache()
                    && end.writePages()) {
                return;
            }
        }
        force();
    }

    @Override
    public void force() throws IOException {
        synchronized (writing) {
            State now = state.get();
            if (now instanceof State.Lost(IOException cause)) {
                // The journal must not take the closed file for complete, and drop its copy of these bytes.
                throw new IOException(path() + " was closed without its last appends: " + cause.getMessage());
            }
            if (now instanceof State.Buffered(BufferedFileEnd end)) {
                end.writeAll();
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
        if (!(state.get() instanceof State.Buffered(BufferedFileEnd end))) {
            return Optional.empty();
        }
        end.finish();
        state.set(UNBUFFERED);
        end.release();
        return Optional.of(end.pool());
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
            if (isBuffered() && sizeBytes() > sizeBytes) {
                pool = finishEnd();
            }
            file.truncate(sizeBytes);
        }
        updateMarker(pool);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        if (!(state.get() instanceof State.Buffered(BufferedFileEnd end))) {
            return file.read(target, position);
        }
        BufferedFileEnd.Read parts = end.read(target, position);
        int count =
                parts.fileBytes() == 0 ? 0 : file.read(target.slice(target.position(), parts.fileBytes()), position);
        count += count == parts.fileBytes() ? parts.copiedBytes() : 0;
        target.position(target.position() + count);
        return count;
    }

    @Override
    public long sizeBytes() throws IOException {
        return state.get() instanceof State.Buffered(BufferedFileEnd end) ? end.sizeBytes() : file.sizeBytes();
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
            // If only the release of the reserved space has failed, the file has all appends and is unbuffered.
            if (state.get() instanceof State.Buffered(BufferedFileEnd end)) {
                state.set(new State.Lost(failed));
                end.giveUp(failed);
            }
            throw failed;
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
