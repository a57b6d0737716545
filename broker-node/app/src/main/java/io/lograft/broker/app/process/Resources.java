package io.lograft.broker.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryManagerMXBean;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The cores and the heap that a broker has, and the threads that follow from them.
 *
 * @param threadsPerPool the operator's choice, which replaces the rule
 */
public record Resources(int cores, long heapBytesMax, Optional<Integer> threadsPerPool) {
    /** Each thread keeps buffers that no budget counts. bin/jvm-options has the same rule for the JVM's own threads. */
    private static final long HEAP_BYTES_PER_THREAD = 64 << 20;

    public static Resources ofThisProcess(Optional<Integer> threadsPerPool) {
        Runtime runtime = Runtime.getRuntime();
        return new Resources(runtime.availableProcessors(), runtime.maxMemory(), threadsPerPool);
    }

    /** For fetches, for groups and for codecs, each. */
    public int loops() {
        return threadsPerPool.orElse(
                Math.clamp(Math.ceilDiv(heapBytesMax, HEAP_BYTES_PER_THREAD), 2, Math.max(2, cores)));
    }

    /**
     * The network threads, and the loops of partitions that they run. One core is left for fsyncs and fetches, as a further
     * thread would only part what could be sent together.
     */
    public int writeLoops() {
        return loops() - 1;
    }

    /** The line for the broker's log. */
    public String describe() {
        return describeMachine() + "; threads for the network and its partitions: " + writeLoops()
                + ", for fetches, groups and codecs: " + loops() + " each";
    }

    String describeMachine() {
        String collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(MemoryManagerMXBean::getName)
                .collect(Collectors.joining(", "));
        return "cores: " + cores + "; heap: up to " + (heapBytesMax >> 20) + " MiB, collected by " + collectors;
    }
}
