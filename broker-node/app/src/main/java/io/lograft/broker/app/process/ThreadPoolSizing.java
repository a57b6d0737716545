package io.lograft.broker.app.process;

import io.lograft.broker.budget.MemoryPlan;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryManagerMXBean;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Derives the sizes of the broker's thread pools from its cores and heap.
 *
 * @param threadsPerPool the configured size, which overrides the derived one
 */
public record ThreadPoolSizing(int cores, long heapBytesMax, Optional<Integer> threadsPerPool) {
    /** Each thread keeps buffers that no budget counts. bin/jvm-options has the same rule for the JVM's own threads. */
    private static final long HEAP_BYTES_PER_THREAD = 64 << 20;

    public static ThreadPoolSizing ofThisProcess(Optional<Integer> threadsPerPool) {

        return new ThreadPoolSizing(
                Runtime.getRuntime().availableProcessors(),
                MemoryPlan.ofThisProcess().heapBytes(),
                threadsPerPool);
    }

    /** Returns the number of threads in each of the group, queue and codec pools, and of loops for fetches. */
    public int loops() {
        return threadsPerPool.orElse(
                Math.clamp(Math.ceilDiv(heapBytesMax, HEAP_BYTES_PER_THREAD), 2, Math.max(2, cores)));
    }

    /**
     * Returns the number of network threads, which also run the loops of partitions and fetches. One core is left for
     * the disks' threads, because another thread would only reduce batching.
     */
    public int writeLoops() {
        return loops() - 1;
    }

    /** The line for the broker's log. */
    public String describe() {
        return describeMachine() + "; threads for the network, its partitions and fetches: " + writeLoops()
                + ", for groups, queues and codecs: " + loops() + " each";
    }

    String describeMachine() {
        String collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(MemoryManagerMXBean::getName)
                .collect(Collectors.joining(", "));
        return "cores: " + cores + "; heap: up to " + (heapBytesMax >> 20) + " MiB, collected by " + collectors;
    }
}
