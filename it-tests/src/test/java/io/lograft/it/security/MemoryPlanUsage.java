package io.lograft.it.security;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.it.fixtures.Prometheus;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One page of a broker's metrics, with what it says about the parts of the memory plan. */
record MemoryPlanUsage(String page) {
    /** A user who holds half of this is never refused. */
    private static final long REQUEST_BYTES_MIN = 64 << 10;

    /** What the serial collector makes of 256 MiB. */
    private static final long HEAP_BYTES = 247L << 20;

    static MemoryPlanUsage of(String httpAddress) throws IOException {
        return new MemoryPlanUsage(Prometheus.get("http://" + httpAddress + "/metrics"));
    }

    long used(MemoryBudgetCategory part) {
        return value("lograft_memory_used_bytes{use=\"" + part.label() + "\"}");
    }

    long limit(MemoryBudgetCategory part) {
        return value("lograft_memory_limit_bytes{use=\"" + part.label() + "\"}");
    }

    long used(MemoryBudgetCategory.Kind kind) {
        return Stream.of(MemoryBudgetCategory.values())
                .filter(part -> part.kind() == kind)
                .mapToLong(this::used)
                .sum();
    }

    /** Returns what the JVM has allocated outside the heap. */
    long directBytes() {
        return value("jvm_buffer_memory_used_bytes{id=\"direct\"}");
    }

    long refusals(OverloadLimitName limit) {
        return value("lograft_limit_refusals_total{limit=\"" + limit.label() + "\"}");
    }

    /** Returns what state and requests leave of their common limit. */
    long freeSharedBytes() {
        return value("lograft_heap_budget_limit_bytes")
                - used(MemoryBudgetCategory.Kind.STATE)
                - used(MemoryBudgetCategory.Kind.REQUESTS);
    }

    /** A 20th of the heap stays free, for small requests and for kinds of state that have less than their minimum. */
    long bytesUntilCommonLimit() {
        return freeSharedBytes() - HEAP_BYTES / 20;
    }

    /**
     * Returns whether a part has what a full broker gives it. A part with a size of its own must have three quarters of it,
     * which is where one user is refused. State and requests must have so much that the common limit applies to them.
     */
    boolean isFilled(MemoryBudgetCategory part) {
        return used(part)
                >= switch (part) {
                    // The records that consumers download have five eighths, and a mirror keeps room for a whole fetch.
                    case REMOTE_CACHE, MIRRORS -> limit(part) / 8 * 5;
                    // Manifests have no limit.
                    case REMOTE_MANIFESTS -> 1;
                    case DISK_READS, WRITE_BUFFERS -> 0;
                    case LOG_TAILS -> limit(part) / 4 * 3;
                    default ->
                        switch (part.kind()) {
                            case FEATURE, BUFFERS -> limit(part) / 4 * 3;
                            case STATE -> HEAP_BYTES / 128;
                            case REQUESTS -> REQUEST_BYTES_MIN;
                        };
                };
    }

    private long value(String name) {
        return (long) Prometheus.value(page, name + " ");
    }

    @Override
    public String toString() {
        return Stream.of(MemoryBudgetCategory.values())
                .map(part -> "%s %d of %d KiB%n".formatted(part.label(), used(part) >> 10, limit(part) >> 10))
                .collect(Collectors.joining(
                        "", "", "free for state and requests: " + (freeSharedBytes() >> 10) + " KiB"));
    }
}
