package io.lograft.broker.log.retention;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers since when the deletion of a log's records has been wanted, so that a hold delays it only for a limited
 * time. Pure, and not thread-safe.
 */
public final class DeletionDelayTracker {
    /** This bounds the memory. In return, a deletion may be due early by this part of the delay. */
    private static final int STEPS = 16;

    private record Wanted(long offset, long sinceMs) {}

    private final Deque<Wanted> waiting = new ArrayDeque<>();
    private long dueBelow;

    /** Notes that the records below an offset would be deleted now if nothing held them. */
    public void wantedBelow(long offset, long delayMs, long nowMs) {
        Wanted last = waiting.peekLast();
        if (offset > (last == null ? dueBelow : last.offset())) {
            boolean joinsLast = last != null && nowMs - last.sinceMs() <= delayMs / STEPS;
            waiting.addLast(new Wanted(offset, joinsLast ? waiting.removeLast().sinceMs() : nowMs));
        }
        while (!waiting.isEmpty() && nowMs - waiting.peekFirst().sinceMs() >= delayMs) {
            dueBelow = waiting.removeFirst().offset();
        }
    }

    /** Returns the offset below which the delay was over at the last call of {@link #wantedBelow}. */
    public long dueBelow() {
        return dueBelow;
    }
}
