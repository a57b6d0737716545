package io.lograft.broker.app.process;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reads this JVM's heap, its collections and their options, without causing a pause. */
final class JvmHeapReader {
    /** The full collections of the serial collector, of G1 and of the parallel collector. */
    private static final Set<String> FULL_COLLECTORS = Set.of("MarkSweepCompact", "G1 Old Generation", "PS MarkSweep");

    /** The smallest quota that a broker supports. */
    private static final double CORES_MIN = 0.25;

    private final List<MemoryPoolMXBean> survivingPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
            .toList();
    private final Optional<GarbageCollectorMXBean> fullCollector =
            ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
                    .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
                    .findFirst();

    /** Whether {@link System#gc} can shrink the heap. */
    static boolean canShrinkOnRequest() {
        return !Boolean.parseBoolean(option("DisableExplicitGC"))
                && Long.parseLong(option("InitialHeapSize")) < Long.parseLong(option("MaxHeapSize"));
    }

    /** Returns the cores that a full collection has at least. The JVM rounds a container's quota up. */
    static double collectorCores() {
        double cores = Math.max(CORES_MIN, Runtime.getRuntime().availableProcessors() - 1);
        return Math.min(cores, Math.max(1, Integer.parseInt(option("ParallelGCThreads"))));
    }

    FullCollectionForecast.Heap read() {
        return new FullCollectionForecast.Heap(
                survivingPools.stream()
                        .mapToLong(pool -> pool.getUsage().getUsed())
                        .sum(),
                survivingPools.stream()
                        .filter(pool -> !pool.getName().contains("Survivor"))
                        .map(MemoryPoolMXBean::getCollectionUsage)
                        .filter(Objects::nonNull)
                        .mapToLong(MemoryUsage::getUsed)
                        .sum(),
                fullCollector.map(GarbageCollectorMXBean::getLastGcInfo).map(this::pause));
    }

    private FullCollectionForecast.Pause pause(GcInfo collection) {
        return new FullCollectionForecast.Pause(
                collection.getDuration(),
                survivingPools.stream()
                        .map(pool -> collection.getMemoryUsageAfterGc().get(pool.getName()))
                        .mapToLong(MemoryUsage::getUsed)
                        .sum());
    }

    private static String option(String name) {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption(name)
                .getValue();
    }
}
