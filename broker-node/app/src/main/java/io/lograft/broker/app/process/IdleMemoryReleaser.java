package io.lograft.broker.app.process;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.read.FetchBufferPool;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the unused heap and the read cache to the operating system when {@link IdleMemoryPolicy} says so. The JVM's
 * options in bin/jvm-options make one collection enough, and trim the C library's arenas afterwards.
 *
 * <p>Owned by: a loop of its own, because the call of the collector blocks until a concurrent cycle has ended.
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
        policy = new IdleMemoryPolicy(collectorOfThisProcess(), nowMs(), usage());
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

    /** The serial and the parallel collector ignore the option, and without it G1 stops all threads too. */
    private static IdleMemoryPolicy.Collector collectorOfThisProcess() {
        boolean canRunConcurrently = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().matches("(G1|ZGC|Shenandoah).*"));
        boolean isToldTo = ManagementFactory.getRuntimeMXBean().getInputArguments().reversed().stream()
                .filter(option -> option.endsWith("ExplicitGCInvokesConcurrent"))
                .findFirst()
                .filter(option -> option.startsWith("-XX:+"))
                .isPresent();
        return canRunConcurrently && isToldTo
                ? IdleMemoryPolicy.Collector.CONCURRENT
                : IdleMemoryPolicy.Collector.STOP_THE_WORLD;
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
