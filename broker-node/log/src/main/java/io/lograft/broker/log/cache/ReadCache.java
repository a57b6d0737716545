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
 * Lets the readers of the same batches share one read of the file, and one verification. The batches lie in blocks
 * outside the heap, which a socket takes as they are.
 *
 * <p>Nothing is ever invalidated. Batches are found by their <i>origin</i>, and a reader must name another origin once
 * the same offsets may hold other bytes. What is not asked for any more is overwritten in its turn.
 *
 * <p>A block is overwritten only while no {@link Loan} holds it, the least recently used one first. If all are held, a
 * read gets memory of its own on the heap, so no reader waits for another. Safe for use by several threads.
 */
public final class ReadCache {
    /** Kafka's clients and the SDK ask for so much of a partition by default. */
    public static final int BLOCK_BYTES = 1 << 20;

    /** Each run takes at least so much of a block, which bounds the heap that is needed to find the runs. */
    private static final int RUN_BYTES_MIN = 4 << 10;

    /** Later readers go to the file again, so that the cache does not hide damage from them for long. */
    static final long AGE_MS_MAX = 10_000;

    private static final ReadCache NONE = new ReadCache(0, () -> 0);

    private final long blocksMax;
    private final LongSupplier clockMs;
    /** By origin, and then by base offset. */
    private final Map<Object, NavigableMap<Long, Kept>> runs = new HashMap<>();
    /** The blocks that no loan holds, the least recently used one first. */
    private final SequencedSet<Block> idle = new LinkedHashSet<>();
    /** Takes the next runs that fit into it. Null before the first read. */
    private Block open;

    private int blockCount;
    private long hitCount;
    private long missCount;

    /** Reads batches into a buffer, and verifies them. */
    @FunctionalInterface
    public interface Loading {
        BatchRun into(ByteBuffer target) throws IOException;
    }

    private record Kept(Object origin, BatchRun run, Block block, long loadedMs) {}

    private record Space(Block block, ByteBuffer bytes) {}

    /** Filled from its start, and emptied as a whole. */
    private static final class Block {
        final ByteBuffer unused = ByteBuffer.allocateDirect(BLOCK_BYTES);
        final List<Kept> contents = new ArrayList<>();
        int holdCount;
    }

    /** The memory is taken as it is needed, and is never given back. */
    public ReadCache(long bytesMax, LongSupplier clockMs) {
        this.blocksMax = bytesMax / BLOCK_BYTES;
        this.clockMs = clockMs;
    }

    /** For a reader that keeps what it has read. Each read gets memory of its own, so the loan need not be closed. */
    public static Loan unshared() {
        return NONE.loan();
    }

    public Loan loan() {
        return new Loan();
    }

    /** How often a reader has found its batches here. */
    public synchronized long hitCount() {
        return hitCount;
    }

    /** How often a reader had to load its batches. */
    public synchronized long missCount() {
        return missCount;
    }

    /** The size of the blocks that loans hold. */
    public synchronized long lentBytes() {
        return (long) (blockCount - idle.size()) * BLOCK_BYTES;
    }

    /** Null if no run has the offset. Otherwise the caller holds the run's block. */
    private synchronized Kept holdRun(Object origin, long offset) {
        NavigableMap<Long, Kept> ofOrigin = runs.get(origin);
        Map.Entry<Long, Kept> below = ofOrigin == null ? null : ofOrigin.floorEntry(offset);
        Kept kept = below == null ? null : below.getValue();
        if (kept == null || kept.run().nextOffset() <= offset || hasExpired(kept)) {
            return null;
        }
        hitCount++;
        hold(kept.block());
        return kept;
    }

    /** Null if no block has room. Otherwise the caller holds the block. */
    private synchronized Space holdSpace(int bytes) {
        missCount++;
        int taken = Math.max(bytes, RUN_BYTES_MIN);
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

    /** Null if all blocks are held. The cache grows only while its oldest block is of use. */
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

    private boolean hasExpired(Kept kept) {
        return clockMs.getAsLong() - kept.loadedMs() > AGE_MS_MAX;
    }

    /** A run may have been loaded twice, and then the later one has replaced the earlier. */
    private void forget(Kept gone) {
        runs.computeIfPresent(gone.origin(), (origin, ofOrigin) -> {
            ofOrigin.computeIfPresent(
                    gone.run().baseOffset(), (offset, kept) -> kept.block().equals(gone.block()) ? null : kept);
            return ofOrigin.isEmpty() ? null : ofOrigin;
        });
    }

    private synchronized void keep(Kept kept) {
        kept.block().contents.add(kept);
        runs.computeIfAbsent(kept.origin(), origin -> new TreeMap<>())
                .put(kept.run().baseOffset(), kept);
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

    /** The memory of one answer. The runs that it has returned stay as they are until it is closed. For one thread at a time. */
    public final class Loan implements AutoCloseable {
        private final List<Block> held = new ArrayList<>();

        private Loan() {}

        /** A larger load is not shared. */
        public int loadBytesMax() {
            return blocksMax == 0 ? Integer.MAX_VALUE : BLOCK_BYTES;
        }

        /** The run with this offset, if a reader has loaded it lately. */
        public Optional<BatchRun> find(Object origin, long offset) {
            Kept kept = blocksMax == 0 ? null : holdRun(origin, offset);
            if (kept == null) {
                return Optional.empty();
            }
            held.add(kept.block());
            return Optional.of(kept.run());
        }

        /** Loads a run into a buffer of this size. Other readers find it only if that succeeds. */
        public BatchRun load(Object origin, int bytes, Loading loading) throws IOException {
            Space space = blocksMax == 0 ? null : holdSpace(bytes);
            if (space == null) {
                return loading.into(ByteBuffer.allocate(bytes));
            }
            held.add(space.block());
            BatchRun run = loading.into(space.bytes());
            keep(new Kept(origin, run, space.block(), clockMs.getAsLong()));
            return run;
        }

        /** A loan for a read that may outlast this one. It ends by {@link #adopt} or its own {@link #close}. */
        public Loan branch() {
            return new Loan();
        }

        public void adopt(Loan branch) {
            held.addAll(branch.held);
            branch.held.clear();
        }

        /** The answer is sent or dropped, so other reads may overwrite its records. The loan can be used again. */
        @Override
        public void close() {
            if (!held.isEmpty()) {
                release(held);
                held.clear();
            }
        }
    }
}
