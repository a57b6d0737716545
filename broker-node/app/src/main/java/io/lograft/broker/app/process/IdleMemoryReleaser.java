package io.lograft.broker.app.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.service.read.FetchBufferPool;
import java.lang.management.ManagementFactory;
import java.util.List;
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
    private static final int IDLE_FREE_PERCENT = 40;

    private final JvmHeapReader heap = new JvmHeapReader();
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final LongSupplier trafficBytes;
    private final FetchBufferPool readCache;
    private final List<WriteBufferPool> writeBuffers;
    private final long pauseMsMax;
    private final FullCollectionForecast forecast;
    private final IdleMemoryPolicy policy;

    /** Creates a releaser for a broker that has appended or sent {@code trafficBytes} of records since its start. */
    public IdleMemoryReleaser(
            LongSupplier trafficBytes,
            FetchBufferPool readCache,
            List<WriteBufferPool> writeBuffers,
            long electionMinMs,
            long sessionMs) {
        this.trafficBytes = trafficBytes;
        this.readCache = readCache;
        this.writeBuffers = writeBuffers;
        pauseMsMax = IdleMemoryPolicy.pauseMsMax(electionMinMs, sessionMs);
        forecast = new FullCollectionForecast(JvmHeapReader.collectorCores(), heap.read(), trafficBytes.getAsLong());
        policy = new IdleMemoryPolicy(pauseMsMax, nowMs(), usage());
    }

    /** Whether the operator and the JVM's options allow releases. Without a collection, dropped blocks would pile up. */
    public static boolean isEnabled() {
        return !Boolean.getBoolean("lograft.keep.idle.memory") && JvmHeapReader.canShrinkOnRequest();
    }

    /** Also starts the collections of a busy broker, which have the same switch. */
    public void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::tick);
        OldGenerationCollector.ofThisJvm().ifPresent(collector -> collector.start(loop));
    }

    private void tick() {
        IdleMemoryPolicy.Usage usage = usage();
        IdleMemoryPolicy.Decision decision = policy.tick(nowMs(), usage);
        if (decision == IdleMemoryPolicy.Decision.RELEASE) {
            release(usage);
        } else if (decision == IdleMemoryPolicy.Decision.REFUSE) {
            LOG.info(
                    "this broker is idle but keeps its memory; collecting about {} MiB of live heap could stop it for {} ms, and the limit is {} ms",
                    forecast.liveBytes() >> 20,
                    Math.round(usage.pauseMs()),
                    pauseMsMax);
        }
    }

    private void release(IdleMemoryPolicy.Usage before) {
        // The collection frees the memory that the cache and the pools have dropped.
        readCache.dropUnusedBlocks();
        writeBuffers.forEach(WriteBufferPool::dropUnusedMemory);
        long startMs = nowMs();
        collectAndShrink();
        long tookMs = nowMs() - startMs;
        IdleMemoryPolicy.Usage after = usage();
        policy.released(nowMs(), after);
        LOG.info(
                "this broker is idle and has collected its garbage in {} ms, with {} ms expected; its heap and read cache took {} MiB, and now take {} MiB",
                tookMs,
                Math.round(before.pauseMs()),
                before.heldBytes() >> 20,
                after.heldBytes() >> 20);
    }

    /** By default the JVM keeps 70 % of the heap free, which is about what a busy broker's heap has grown to. */
    private static void collectAndShrink() {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        int least = Integer.parseInt(options.getVMOption("MinHeapFreeRatio").getValue());
        int most = Integer.parseInt(options.getVMOption("MaxHeapFreeRatio").getValue());
        options.setVMOption("MaxHeapFreeRatio", String.valueOf(Math.clamp(IDLE_FREE_PERCENT, least, most)));
        System.gc();
        options.setVMOption("MaxHeapFreeRatio", String.valueOf(most));
    }

    private IdleMemoryPolicy.Usage usage() {
        long traffic = trafficBytes.getAsLong();
        forecast.observe(heap.read(), traffic);
        return new IdleMemoryPolicy.Usage(
                traffic,
                TimeUnit.NANOSECONDS.toMillis(system.getProcessCpuTime()),
                Runtime.getRuntime().totalMemory() + readCache.allocatedBytes(),
                forecast.pauseMs());
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
