package io.lograft.broker.log.buffer;

import io.lograft.broker.invariant.Check;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The last bytes of one file, in chunks of a {@link ChunkPool}. A chunk has a range that begins at a multiple of its size, so
 * the file's pages are aligned in memory too. Not thread-safe.
 *
 * <pre>
 *   0               start            written               end
 *   | only in the file | in both       | only in the buffer |
 * </pre>
 *
 * <p>An empty buffer has no chunks and no position. The file then has all bytes.
 */
final class WriteBuffer {
    private final ChunkPool pool;
    private final WriteBufferConfig config;

    /** Cover the range from {@code start} to {@code end} without a gap. */
    private final List<ByteBuffer> chunks = new ArrayList<>();

    // Positions in the file: start <= written <= end. They are equal in an empty buffer, and otherwise only grow,
    // except for a rewrite.
    private long start;
    private long written;
    private long end;

    WriteBuffer(ChunkPool pool) {
        this.pool = pool;
        this.config = pool.config();
    }

    boolean isEmpty() {
        return chunks.isEmpty();
    }

    long start() {
        return start;
    }

    long written() {
        return written;
    }

    long end() {
        return end;
    }

    /** Rounds a position down to the start of its page. */
    long pageOf(long position) {
        return position - position % config.pageBytes();
    }

    /** Rounds a position up to the start of a page. */
    long pageFrom(long position) {
        return pageOf(position + config.pageBytes() - 1);
    }

    /** Returns true if the pool has the memory for so many more bytes, wherever they begin. */
    boolean hasMemoryFor(int bytes) {
        return pool.has(Math.ceilDiv(bytes, config.chunkBytes()) + 1);
    }

    /** Copies bytes that continue the file. Returns false and changes nothing if the pool has too little memory. */
    boolean add(long position, ByteBuffer source) {
        if (isEmpty()) {
            start = position;
            written = position;
            end = position;
        }
        long newEnd = position + source.remaining();
        int missing = Math.toIntExact(chunkIndex(newEnd - 1) + 1 - chunks.size());
        if (position != end || (missing > 0 && !pool.take(missing, chunks))) {
            return false;
        }
        for (int from = source.position(); end < newEnd; ) {
            int count = countInChunk(end, newEnd);
            chunkAt(end).put(withinChunk(end), source, from, count);
            from += count;
            end += count;
        }
        return true;
    }

    /** Copies a range of the buffer into the target, from this index on. */
    void copy(long from, long to, ByteBuffer target, int index) {
        for (long at = from; at < to; ) {
            int count = countInChunk(at, to);
            target.put(index + (int) (at - from), chunkAt(at), withinChunk(at), count);
            at += count;
        }
    }

    /** Returns a range without a copy. It is valid until {@link #writtenUpTo} or {@link #clear}. */
    List<ByteBuffer> slices(long from, long to) {
        Check.atMost(start, from, "the start of a write buffer, against the range to write");
        Check.atMost(to, end, "the end of a range to write, against its write buffer");
        List<ByteBuffer> slices = new ArrayList<>();
        for (long at = from; at < to; ) {
            int count = countInChunk(at, to);
            slices.add(chunkAt(at).slice(withinChunk(at), count));
            at += count;
        }
        return slices;
    }

    /** Records that the file has the bytes below this position, and returns the chunks that are no longer needed. */
    void writtenUpTo(long position) {
        Check.atMost(written, position, "the written position of a write buffer, against the next one");
        Check.atMost(position, end, "the written position of a write buffer, against its end");
        written = position;
        long keptFrom = position - config.keptBytes();
        if (keptFrom > start && chunkIndex(keptFrom) > 0) {
            giveBack((int) chunkIndex(keptFrom));
            start = keptFrom - withinChunk(keptFrom);
        }
        Check.atMost(start, written, "the start of a write buffer, against its written position");
        Check.atMost(chunkIndex(end - 1) + 1, chunks.size(), "the chunks that a write buffer needs");
    }

    /** Counts the bytes from this position on as not written, although the file has had them. */
    void rewriteFrom(long position) {
        Check.atMost(start, position, "the start of a write buffer, against the position to rewrite from");
        Check.atMost(position, written, "the position to rewrite from, against the written one");
        written = position;
    }

    /** Returns all chunks to the pool. */
    void clear() {
        giveBack(chunks.size());
        start = end;
        written = end;
    }

    private void giveBack(int count) {
        List<ByteBuffer> first = chunks.subList(0, count);
        pool.giveBack(first);
        first.clear();
    }

    private long chunkIndex(long position) {
        return position / config.chunkBytes() - start / config.chunkBytes();
    }

    private ByteBuffer chunkAt(long position) {
        return chunks.get((int) chunkIndex(position));
    }

    private int withinChunk(long position) {
        return (int) (position % config.chunkBytes());
    }

    private int countInChunk(long from, long to) {
        return (int) Math.min(config.chunkBytes() - withinChunk(from), to - from);
    }
}
