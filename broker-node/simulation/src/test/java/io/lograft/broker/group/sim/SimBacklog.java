package io.lograft.broker.group.sim;

import java.util.HashSet;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/** The records that slow applications work on, and the ledger of their handlers' calls. */
final class SimBacklog {
    private final int partitionCount;
    private final long end;
    private final long handlerMs;
    private final IntToLongFunction committed;
    private final Set<Entry> handled = new HashSet<>();

    private long callCount;
    private long hangMs;

    record Entry(int partition, long offset) {}

    /** Each partition has {@code end} records. */
    SimBacklog(int partitionCount, long end, long handlerMs, IntToLongFunction committed) {
        this.partitionCount = partitionCount;
        this.end = end;
        this.handlerMs = handlerMs;
        this.committed = committed;
    }

    long end() {
        return end;
    }

    long size() {
        return partitionCount * end;
    }

    /** Makes the next call of any handler take this much longer. */
    void hangOnce(long ms) {
        hangMs = ms;
    }

    long nextHandlerMs() {
        long ms = handlerMs + hangMs;
        hangMs = 0;
        return ms;
    }

    void handled(Entry record) {
        callCount++;
        handled.add(record);
    }

    long committed(int partition) {
        return committed.applyAsLong(partition);
    }

    boolean isCommitted() {
        return IntStream.range(0, partitionCount).allMatch(partition -> committed(partition) == end);
    }

    long skippedCount() {
        return size() - handled.size();
    }

    long repeatCount() {
        return callCount - handled.size();
    }
}
