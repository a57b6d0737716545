package io.lograft.broker.app.process;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryManagerMXBean;
import java.util.stream.Collectors;

/** The cores and the heap that a broker has, and the threads that follow from them. */
public record Resources(int cores, long heapBytesMax) {
    public static Resources ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new Resources(runtime.availableProcessors(), runtime.maxMemory());
    }

    /** For fetches, for groups and for codecs, each. */
    public int loops() {
        return Math.max(2, cores);
    }

    /**
     * The network threads, each of which runs a loop of partitions. One core is left for fsyncs and fetches, as a further
     * thread would only part what could be sent together.
     */
    public int writeLoops() {
        return loops() - 1;
    }

    /** The line for the broker's log. */
    public String describe() {
        String collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(MemoryManagerMXBean::getName)
                .collect(Collectors.joining(", "));
        return "cores: " + cores + "; heap: up to " + (heapBytesMax >> 20) + " MiB, collected by " + collectors
                + "; threads for the network and its partitions: " + writeLoops() + ", for fetches, groups and"
                + " codecs: " + loops() + " each";
    }
}
