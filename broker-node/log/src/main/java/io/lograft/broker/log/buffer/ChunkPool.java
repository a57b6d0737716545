package io.lograft.broker.log.buffer;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.io.DirectIo;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The memory of a log directory's write buffers: chunks outside the heap that begin at a page. They are allocated when they
 * are first needed. Thread-safe, and never waits for a disk.
 */
final class ChunkPool {
    /** Aligning costs a page for each allocation, so several chunks share one. */
    private static final int CHUNKS_PER_ALLOCATION = 16;

    /** The last one that came back is first, because the processor may still have it in its cache. */
    private final Deque<ByteBuffer> free = new ArrayDeque<>();

    /** Every turn of every log reads it, so that takes no lock. */
    private final AtomicReference<WriteBufferConfig> config = new AtomicReference<>(WriteBufferConfig.NONE);

    /** Counts the chunks that are free and those that buffers have, so it is never less than the free ones. */
    private int allocatedCount;

    void configure(WriteBufferConfig sizes) {
        config.set(sizes);
    }

    WriteBufferConfig config() {
        return config.get();
    }

    synchronized boolean has(int count) {
        return count <= free.size() + unallocatedCount();
    }

    /** Adds so many chunks to the list. Returns false and adds none if the pool has too few. */
    synchronized boolean take(int count, List<ByteBuffer> into) {
        if (!has(count)) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (free.isEmpty()) {
                allocate((int) Math.min(CHUNKS_PER_ALLOCATION, unallocatedCount()));
            }
            into.add(free.pop());
        }
        return true;
    }

    private long unallocatedCount() {
        return config().poolBytes() / config().chunkBytes() - allocatedCount;
    }

    private void allocate(int count) {
        ByteBuffer memory = DirectIo.allocate(count * config().chunkBytes());
        for (int i = 0; i < count; i++) {
            free.add(memory.slice(i * config().chunkBytes(), config().chunkBytes()));
        }
        allocatedCount += count;
    }

    synchronized void giveBack(List<ByteBuffer> chunks) {
        for (ByteBuffer chunk : chunks) {
            free.push(chunk);
        }
        Check.atMost(free.size(), allocatedCount, "the free chunks of the write buffers");
    }

    synchronized long usedBytes() {
        return (long) (allocatedCount - free.size()) * config().chunkBytes();
    }
}
