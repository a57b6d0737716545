package io.lograft.broker.log.buffer;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileReservation;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The end of a file while that is buffered: a {@link WriteBuffer}, and the disk space that is reserved for it. The buffer
 * takes only appends within that space, so a full disk shows before they can be acknowledged.
 *
 * <pre>
 * state                       event                                                next state
 * OPENED, ACCEPTING, REFUSED  space is reserved, and the pool's marker is durable  ACCEPTING
 * ACCEPTING                   a write meets a full disk                            REFUSED
 * all but CLOSED              finish, whether its write succeeds or fails          FINISHING
 * FINISHING                   release after a success, giveUp after a failure      CLOSED
 * </pre>
 *
 * <p>A direct write takes only whole pages, and a force may have left a page partly written:
 *
 * <pre>
 *        start            written                        end
 *          v                 v                            v
 *   |......======|===========----|------------|-----------    |     . only in the file
 *                ^                            ^                     = in both
 *                from                         to                    - only in the buffer
 *                [      written directly      )[  cached  )         | the edge of a page
 * </pre>
 *
 * <p>The page of {@code written} is written again from its beginning. If the buffer starts within that page, its rest goes
 * through the page cache, and {@code from} is the next edge. The bytes after {@code to} stay in the buffer until their page is
 * full, or until a force writes them through the page cache.
 *
 * <p>This object's monitor guards the memory, and is never held during a call to the disk. So appends and reads do not wait
 * for a write. The methods that change the file or its reservation need the {@link BufferedLogFile}'s lock for writing.
 */
final class BufferedFileEnd {
    private enum State {
        /** Takes no append yet, because a kill would leave no evidence of its loss. */
        OPENED,
        /** Takes the appends within the reserved space. */
        ACCEPTING,
        /** Takes no append, because the disk has refused a write in spite of the reservation. */
        REFUSED,
        /** Takes no append ever again. The buffer may have bytes that the file lacks. */
        FINISHING,
        /** The memory and the disk space are returned. */
        CLOSED
    }

    private final LogFile file;
    private final FileReservation reservation;
    private final WriteBufferPool pool;

    /** Grows only while ACCEPTING, and is empty while OPENED or CLOSED. Only {@link #giveUp} drops bytes that the file lacks. */
    private final WriteBuffer buffer;

    private State state = State.OPENED;

    /** While ACCEPTING, the position up to which the disk has room for appends. */
    private long reservedEnd;

    /** The route of the last append, which applies to all that are buffered. */
    private BufferedLogFile.Route route = BufferedLogFile.Route.CACHED;

    private BufferedFileEnd(LogFile file, FileReservation reservation, WriteBufferPool pool, WriteBuffer buffer) {
        this.file = file;
        this.reservation = reservation;
        this.pool = pool;
        this.buffer = buffer;
    }

    /** Returns empty if the disk cannot reserve the space up to this size, or the pool has no buffer left. */
    static Optional<BufferedFileEnd> open(LogFile file, WriteBufferPool pool, long sizeBytes) throws IOException {
        FileReservation reservation = file.openReservation().orElse(null);
        if (reservation == null) {
            return Optional.empty();
        }
        Optional<WriteBuffer> buffer = Optional.empty();
        try {
            buffer = reservation.extendTo(sizeBytes) ? pool.take() : Optional.empty();
        } finally {
            if (buffer.isEmpty()) {
                reservation.close();
            }
        }
        return buffer.map(taken -> new BufferedFileEnd(file, reservation, pool, taken));
    }

    WriteBufferPool pool() {
        return pool;
    }

    /** Reserves more space, and returns false if the disk has none. */
    boolean extendTo(long sizeBytes) throws IOException {
        return reservation.extendTo(sizeBytes);
    }

    /** Lets the buffer take appends within the space that is reserved, unless another thread has finished it meanwhile. */
    synchronized void acceptAppendsUpTo(long sizeBytes) {
        if (state == State.FINISHING || state == State.CLOSED) {
            return;
        }
        Check.that(
                state != State.OPENED || buffer.isEmpty(), "a write buffer has appends before its marker is durable");
        state = State.ACCEPTING;
        reservedEnd = sizeBytes;
    }

    /** Takes an append, unless the memory or the reserved space is used up. */
    synchronized boolean add(long position, ByteBuffer source, BufferedLogFile.Route wanted) {
        route = wanted;
        return acceptsUpTo(position + source.remaining()) && buffer.add(position, source);
    }

    /** Returns true if the file is written directly, and the buffer may have no room for this append. */
    synchronized boolean blocksToAdd(long position, int bytes) {
        return bypassesPageCache() && !(acceptsUpTo(position + bytes) && buffer.hasMemoryFor(bytes));
    }

    private boolean acceptsUpTo(long position) {
        return state == State.ACCEPTING && position <= reservedEnd;
    }

    /** Returns the file's size including the buffer. */
    long sizeBytes() throws IOException {
        synchronized (this) {
            if (!buffer.isEmpty()) {
                return buffer.end();
            }
        }
        return file.sizeBytes();
    }

    /** How many bytes of a read have to come from the file, and how many after those were copied from the buffer. */
    record Read(int fileBytes, int copiedBytes) {}

    /** Copies the buffered part of a read to its place in the target, and leaves the target's position as it is. */
    synchronized Read read(ByteBuffer target, long position) {
        long to = position + target.remaining();
        if (buffer.isEmpty() || to <= buffer.start()) {
            return new Read(target.remaining(), 0);
        }
        long from = Math.max(position, buffer.start());
        int fileBytes = (int) (from - position);
        int copiedBytes = (int) Math.max(0, Math.min(to, buffer.end()) - from);
        buffer.copy(from, from + copiedBytes, target, target.position() + fileBytes);
        return new Read(fileBytes, copiedBytes);
    }

    synchronized boolean bypassesPageCache() {
        return route == BufferedLogFile.Route.DIRECT;
    }

    /** Writes all that is buffered now. After a failure the bytes stay buffered, and can be written again. */
    void writeAll() throws IOException {
        long end = end();
        if (bypassesPageCache()) {
            writePages(end);
        }
        writeThroughCache(end);
    }

    /** Writes the whole pages that are buffered now past the page cache. Returns false if the file system refuses that. */
    boolean writePages() throws IOException {
        return writePages(end());
    }

    private boolean writePages(long end) throws IOException {
        long from;
        long to;
        synchronized (this) {
            // A page that was written in part is written again, if the buffer has all of it.
            from = Math.max(buffer.pageOf(buffer.written()), buffer.pageFrom(buffer.start()));
            to = buffer.pageOf(end);
        }
        if (from >= to) {
            return true;
        }
        writeThroughCache(from);
        // A failed write may spoil the part of its first page that the file has already.
        rewriteFrom(from);
        boolean isWritten = reservation.writeDirectly(from, slices(from, to));
        if (isWritten) {
            writtenUpTo(to);
        } else {
            writeThroughCache(to);
        }
        return isWritten;
    }

    private void writeThroughCache(long to) throws IOException {
        long from = written();
        if (from >= to) {
            return;
        }
        try {
            file.write(from, slices(from, to).toArray(ByteBuffer[]::new));
        } catch (DiskFullException full) {
            // A block that the file shares with a copy has to be written elsewhere, which no reservation covers.
            refuseAppends();
            throw full;
        }
        writtenUpTo(to);
    }

    private synchronized void refuseAppends() {
        if (state == State.ACCEPTING) {
            state = State.REFUSED;
        }
    }

    /** Writes all, and empties the buffer. No append may come meanwhile. */
    void drain() throws IOException {
        writeThroughCache(end());
        synchronized (this) {
            Check.equal(buffer.written(), buffer.end(), "the written position of a drained write buffer");
            buffer.clear();
        }
    }

    /** Takes no more appends, and writes all. After a failure it can be called again. */
    void finish() throws IOException {
        synchronized (this) {
            Check.transition(state != State.CLOSED, state, State.FINISHING, "a write buffer");
            state = State.FINISHING;
        }
        drain();
    }

    /** Returns the buffer and the disk space, after {@link #finish}. */
    void release() throws IOException {
        becomeClosed();
        pool.returned();
        reservation.close();
    }

    /** Drops the appends that {@link #finish} could not write. */
    void giveUp(IOException cause) throws IOException {
        pool.lost(cause);
        clear();
        becomeClosed();
        reservation.close();
    }

    private synchronized void becomeClosed() {
        Check.transition(state == State.FINISHING, state, State.CLOSED, "a write buffer");
        Check.that(buffer.isEmpty(), "a write buffer is closed with memory of the pool");
        state = State.CLOSED;
    }

    private synchronized long end() {
        return buffer.end();
    }

    private synchronized long written() {
        return buffer.written();
    }

    private synchronized List<ByteBuffer> slices(long from, long to) {
        return buffer.slices(from, to);
    }

    private synchronized void writtenUpTo(long position) {
        buffer.writtenUpTo(position);
    }

    private synchronized void rewriteFrom(long position) {
        buffer.rewriteFrom(position);
    }

    private synchronized void clear() {
        buffer.clear();
    }
}
