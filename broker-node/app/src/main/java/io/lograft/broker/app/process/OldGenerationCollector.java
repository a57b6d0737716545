package io.lograft.broker.app.process;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import io.lograft.broker.app.process.OldGenerationPolicy.FullCollection;
import io.lograft.broker.concurrent.EventLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the serial collector for a full collection when {@link OldGenerationPolicy} says so.
 *
 * <p>Owned by: the loop of {@link IdleMemoryReleaser}.
 */
final class OldGenerationCollector {
    private static final Logger LOG = LoggerFactory.getLogger(OldGenerationCollector.class);

    private static final long TICK_MS = 1_000;

    private final GarbageCollectorMXBean collector;
    private final MemoryPoolMXBean oldGeneration = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("Tenured Gen"))
            .findFirst()
            .orElseThrow();
    private final FullCollection atStart = new FullCollection(0, 0, oldBytes());
    private final OldGenerationPolicy policy = new OldGenerationPolicy();

    private OldGenerationCollector(GarbageCollectorMXBean collector) {
        this.collector = collector;
    }

    /** Returns nothing if the JVM has another collector. Those collect before the heap is at its maximum. */
    static Optional<OldGenerationCollector> ofThisJvm() {
        return ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
                .filter(collector -> collector.getName().equals("MarkSweepCompact"))
                .findFirst()
                .map(OldGenerationCollector::new);
    }

    void start(EventLoop loop) {
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    private void tick() {
        long oldBytes = oldBytes();
        if (policy.isCollectionDue(ManagementFactory.getRuntimeMXBean().getUptime(), oldBytes, latest())) {
            System.gc();
            FullCollection done = latest();
            policy.collected(done);
            LOG.info(
                    "this broker has collected its garbage in {} ms; its old generation held {} MiB, and now holds {} MiB",
                    done.pauseMs(),
                    oldBytes >> 20,
                    done.keptBytes() >> 20);
        }
    }

    private long oldBytes() {
        return oldGeneration.getUsage().getUsed();
    }

    private FullCollection latest() {
        GcInfo info = collector.getLastGcInfo();
        return info == null
                ? atStart
                : new FullCollection(
                        info.getEndTime(),
                        info.getDuration(),
                        oldGeneration.getCollectionUsage().getUsed());
    }
}
