package io.lograft.broker.log.cache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Caches batches read from segment files, so that their readers share one disk read and one verification. The batches
 * are stored in off-heap blocks, which sockets send without copying.
 *
 * <p>Nothing is ever invalidated. Instead, the cache key is an offset plus an <i>origin</i>: any object that the reader
 * chooses to stand for the current version of the data. Once the bytes at an offset may have changed, the reader must
 * pass a new origin. The old entries are then no longer found, and are eventually overwritten.
 *
 * <p>The least recently used block is overwritten first, but never while a reader pins it with a {@link Loan}. If all
 * blocks are pinned, a read allocates heap memory, so no reader waits for another. Thread-safe.
 *
 * <p>A reader does not wait for another one that is loading the same range. That would save one read now and then, but
 * tie the threads of unrelated consumers together. Remembering only which batches were verified would save just the
 * checksum, and the page cache may have read the page from the disk again since.
 */
public final class SegmentReadCache {
    /** Kafka's clients and the SDK ask for so much of a partition by default. */
    public static final int BLOCK_BYTES = 1 << 20;

    /** The least space that a range takes in a block, which bounds the heap needed to index the ranges. */
    private static final int RANGE_BYTES_MIN = 4 << 10;

    /** Later readers go to the file again, so that the cache does not hide damage from them for long. */
    static final long AGE_MS_MAX = 10_000;

    private static final SegmentReadCache NONE = new SegmentReadCache(0, () -> 0);

    private final long blocksMax;
    private final LongSupplier clockMs;
    /** The cached ranges by origin, and then by base offset. */
    private final Map<Object, NavigableMap<Long, CacheEntry>> ranges = new HashMap<>();
    /** The blocks that no loan holds, the least recently used one first. */
    private final SequencedSet<Block> idle = new LinkedHashSet<>();
    /** The block that is being filled. Null if there is none. */
    private Block open;

    private int blockCount;
    private long hitCount;
    private long missCount;

    /** Reads batches into a buffer, and verifies them. */
    @FunctionalInterface
    public interface Loading {
        CachedBatchRange into(ByteBuffer target) throws IOException;
    }

    private record CacheEntry(Object origin, CachedBatchRange run, Block block, long loadedMs) {}

    private record Space(Block block, ByteBuffer bytes) {}

    /** Filled from its start, and emptied as a whole. */
    private static final class Block {
        final ByteBuffer unused = ByteBuffer.allocateDirect(BLOCK_BYTES);
        final List<CacheEntry> contents = new ArrayList<>();
        int holdCount;
    }

    /** Creates a cache that allocates its blocks on demand, and keeps them. */
    public SegmentReadCache(long bytesMax, LongSupplier clockMs) {
        this.blocksMax = bytesMax / BLOCK_BYTES;
        this.clockMs = clockMs;
    }

    /**
     * Returns a loan for a reader that keeps the bytes that it has read. Each read gets its own memory, so the loan
     * need not be closed.
     */
    public static Loan unshared() {
        return NONE.loan();
    }

    public Loan loan() {
        return new Loan(false);
    }

    /** How often a reader has found its batches here. */
    public synchronized long hitCount() {
        return hitCount;
    }

    /** How often a reader had to load its batches. */
    public synchronized long missCount() {
        return missCount;
    }

    public synchronized long allocatedBytes() {
        return (long) blockCount * BLOCK_BYTES;
    }

    /** The size of the blocks that loans hold. */
    public synchronized long lentBytes() {
        return (long) (blockCount - idle.size()) * BLOCK_BYTES;
    }

    /** Returns the entry that contains the offset, and holds its block. Returns null on a miss. */
    private synchronized CacheEntry holdRange(Object origin, long offset) {
        NavigableMap<Long, CacheEntry> ofOrigin = ranges.get(origin);
        Map.Entry<Long, CacheEntry> below = ofOrigin == null ? null : ofOrigin.floorEntry(offset);
        CacheEntry entry = below == null ? null : below.getValue();
        if (entry == null || entry.run().nextOffset() <= offset || hasExpired(entry)) {
            return null;
        }
        hitCount++;
        hold(entry.block());
        return entry;
    }

    /** Reserves space in a block, and holds that block. Returns null if none has room. */
    private synchronized Space holdSpace(int bytes) {
        missCount++;
        int taken = Math.max(bytes, RANGE_BYTES_MIN);
        if (taken > BLOCK_BYTES) {
            return null;
        }
        Block block = open != null && open.unused.remaining() >= taken ? open : emptyBlock();
        if (block == null) {
            return null;
        }
        hold(block);
        int position = block.unused.position();
        block.unused.position(position + taken);
        if (open == null || block.unused.remaining() > open.unused.remaining()) {
            open = block;
        }
        return new Space(block, block.unused.slice(position, bytes));
    }

    /** Returns an empty block, or null if all are held. An expired block is reused before the cache grows. */
    private Block emptyBlock() {
        if (blockCount < blocksMax && (idle.isEmpty() || !hasExpired(idle.getFirst()))) {
            Block added = new Block();
            blockCount++;
            return added;
        }
        if (idle.isEmpty()) {
            return null;
        }
        Block oldest = idle.getFirst();
        oldest.contents.forEach(this::forget);
        oldest.contents.clear();
        oldest.unused.clear();
        return oldest;
    }

    private boolean hasExpired(Block block) {
        return block.contents.isEmpty() || hasExpired(block.contents.getLast());
    }

    private boolean hasExpired(CacheEntry entry) {
        return clockMs.getAsLong() - entry.loadedMs() > AGE_MS_MAX;
    }

    /** Removes an entry from the index, unless a later load of the same range has replaced it. */
    private void forget(CacheEntry gone) {
        ranges.computeIfPresent(gone.origin(), (origin, ofOrigin) -> {
            ofOrigin.computeIfPresent(
                    gone.run().baseOffset(), (offset, entry) -> entry.block().equals(gone.block()) ? null : entry);
            return ofOrigin.isEmpty() ? null : ofOrigin;
        });
    }

    private synchronized void keep(CacheEntry entry) {
        entry.block().contents.add(entry);
        ranges.computeIfAbsent(entry.origin(), origin -> new TreeMap<>())
                .put(entry.run().baseOffset(), entry);
    }

    private void hold(Block block) {
        block.holdCount++;
        idle.remove(block);
    }

    private synchronized void release(List<Block> blocks) {
        for (Block block : blocks) {
            if (--block.holdCount == 0) {
                idle.addLast(block);
            }
        }
    }

    /**
     * Pins the cache memory of one response. The ranges that it returns stay valid until it is closed. Used by one
     * thread at a time.
     */
    public final class Loan implements AutoCloseable {
        private final List<Block> held = new ArrayList<>();

        private final boolean isMemoryOnly;
        private boolean hasSkippedFile;

        private Loan(boolean isMemoryOnly) {
            this.isMemoryOnly = isMemoryOnly;
        }

        /** Returns whether the reader may touch a file now. If not, the loan remembers that it wanted to. */
        public boolean mayReadFile() {
            hasSkippedFile |= isMemoryOnly;
            return !isMemoryOnly;
        }

        /** Returns true if a read with this loan has ended early, because its next batch is only in a file. */
        public boolean hasSkippedFile() {
            return hasSkippedFile;
        }

        /** Returns the size of the largest load that can be cached. */
        public int loadBytesMax() {
            return blocksMax == 0 ? Integer.MAX_VALUE : BLOCK_BYTES;
        }

        /** Returns the cached range that contains this offset, if any. */
        public Optional<CachedBatchRange> find(Object origin, long offset) {
            CacheEntry entry = blocksMax == 0 ? null : holdRange(origin, offset);
            if (entry == null) {
                return Optional.empty();
            }
            held.add(entry.block());
            return Optional.of(entry.run());
        }

        /** Loads a range into a buffer of this size, and caches it if that succeeds. */
        public CachedBatchRange load(Object origin, int bytes, Loading loading) throws IOException {
            Space space = blocksMax == 0 ? null : holdSpace(bytes);
            if (space == null) {
                return loading.into(ByteBuffer.allocate(bytes));
            }
            held.add(space.block());
            CachedBatchRange run = loading.into(space.bytes());
            keep(new CacheEntry(origin, run, space.block(), clockMs.getAsLong()));
            return run;
        }

        /** A loan for a read that may outlast this one. It ends by {@link #adopt} or its own {@link #close}. */
        public Loan branch() {
            return new Loan(false);
        }

        /** Returns a {@link #branch} for a thread that must not block. Reads with it return only what is in memory. */
        public Loan memoryOnlyBranch() {
            return new Loan(true);
        }

        public void adopt(Loan branch) {
            held.addAll(branch.held);
            branch.held.clear();
        }

        /** Releases the memory once the response is sent or dropped. The loan can then be reused. */
        @Override
        public void close() {
            if (!held.isEmpty()) {
                release(held);
                held.clear();
            }
        }
    }
}
