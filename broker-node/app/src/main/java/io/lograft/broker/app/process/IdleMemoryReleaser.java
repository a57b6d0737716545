package io.lograft.broker.app.process;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.read.FetchBufferPool;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the unused heap and the read cache to the operating system when {@link IdleMemoryPolicy} says so. The JVM's
 * options in bin/jvm-options make one collection enough, and trim the C library's arenas afterwards.
 *
 * <p>Owned by: a loop of its own, because the call blocks for a whole cycle of a concurrent collector such as ZGC.
 */
public final class IdleMemoryReleaser {
    private static final Logger LOG = LoggerFactory.getLogger(IdleMemoryReleaser.class);
    private static final long TICK_MS = 1_000;

    private final LongSupplier trafficBytes;
    private final HeapBudget heap;
    private final FetchBufferPool readCache;
    private final IdleMemoryPolicy policy;

    /** Creates a releaser for a broker that has appended or sent {@code trafficBytes} of records since its start. */
    public IdleMemoryReleaser(LongSupplier trafficBytes, HeapBudget heap, FetchBufferPool readCache) {
        this.trafficBytes = trafficBytes;
        this.heap = heap;
        this.readCache = readCache;
        policy = new IdleMemoryPolicy(nowMs(), usage());
    }

    public void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    private void tick() {
        IdleMemoryPolicy.Usage before = usage();
        if (!policy.tick(nowMs(), before)) {
            return;
        }
        // The collection frees the blocks that the cache has dropped.
        readCache.dropUnusedBlocks();
        System.gc();
        IdleMemoryPolicy.Usage after = usage();
        policy.released(nowMs(), after);
        LOG.info(
                "this broker is idle and has collected its garbage; its heap and read cache took {} MiB, and now take {} MiB",
                before.heldBytes() >> 20,
                after.heldBytes() >> 20);
    }

    private IdleMemoryPolicy.Usage usage() {
        return new IdleMemoryPolicy.Usage(
                trafficBytes.getAsLong(),
                Runtime.getRuntime().totalMemory() + readCache.allocatedBytes(),
                heap.categories().stream().mapToLong(heap::usedBytes).sum());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
