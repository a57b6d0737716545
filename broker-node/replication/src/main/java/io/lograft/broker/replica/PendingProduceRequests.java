package io.lograft.broker.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Produce requests that wait for a partition's high watermark, like Kafka's produce purgatory. They are
 * queued in offset order. Retries of batches that are already in the log wait for older offsets, so they are kept
 * separately, unless they are added in order. Owned by: partition loop.
 */
final class PendingProduceRequests {

    /** A waiting request. It may stay in the queue after a timeout has completed it. */
    static final class Pending {
        final long requestId;
        final long baseOffset;
        final long nextOffset;
        final long deadlineMs;
        final boolean duplicate;
        boolean isCompleted;

        Pending(long requestId, long baseOffset, long nextOffset, long deadlineMs, boolean duplicate) {
            this.requestId = requestId;
            this.baseOffset = baseOffset;
            this.nextOffset = nextOffset;
            this.deadlineMs = deadlineMs;
            this.duplicate = duplicate;
        }
    }

    /** A callback that completes a request. */
    interface Completion {
        void complete(Pending pending);
    }

    private final int max;
    private final ArrayDeque<Pending> appended = new ArrayDeque<>();
    private final List<Pending> duplicates = new ArrayList<>();
    private long earliestDeadlineMs = Long.MAX_VALUE;

    PendingProduceRequests(int max) {
        this.max = max;
    }

    boolean isFull() {
        return appended.size() + duplicates.size() >= max;
    }

    void add(Pending pending) {
        if (pending.duplicate) {
            duplicates.add(pending);
        } else {
            appended.addLast(pending);
        }
        earliestDeadlineMs = Math.min(earliestDeadlineMs, pending.deadlineMs);
    }

    /** Adds a request that is completed only after all earlier ones of this method, even if it is a retry. */
    void addInOrder(Pending pending) {
        appended.addLast(pending);
        earliestDeadlineMs = Math.min(earliestDeadlineMs, pending.deadlineMs);
    }

    /** Removes this request after its append has failed, if it was the last one added. */
    void removeIfLast(long requestId) {
        Pending last = appended.peekLast();
        if (last != null && last.requestId == requestId) {
            appended.pollLast();
        }
    }

    boolean isEmpty() {
        return appended.isEmpty() && duplicates.isEmpty();
    }

    /** Completes the requests that end at or below the high watermark. */
    void committed(long highWatermark, Completion completion) {
        Pending head = appended.peekFirst();
        while (head != null && head.nextOffset <= highWatermark) {
            appended.pollFirst();
            completeOnce(head, completion);
            head = appended.peekFirst();
        }
        if (!duplicates.isEmpty()) {
            for (Iterator<Pending> waiting = duplicates.iterator(); waiting.hasNext(); ) {
                Pending pending = waiting.next();
                if (pending.nextOffset <= highWatermark) {
                    waiting.remove();
                    completeOnce(pending, completion);
                }
            }
        }
    }

    /** Completes the requests that have timed out. Their batches stay in the log and may still be committed. */
    void expire(long nowMs, Completion completion) {
        long earliest = expire(appended, nowMs, completion);
        earliestDeadlineMs = Math.min(earliest, expire(duplicates, nowMs, completion));
        duplicates.removeIf(pending -> pending.isCompleted);
        while (!appended.isEmpty() && appended.peekFirst().isCompleted) {
            appended.pollFirst();
        }
    }

    private static long expire(Iterable<Pending> queue, long nowMs, Completion completion) {
        long earliest = Long.MAX_VALUE;
        for (Pending pending : queue) {
            if (!pending.isCompleted && pending.deadlineMs <= nowMs) {
                completeOnce(pending, completion);
            } else if (!pending.isCompleted) {
                earliest = Math.min(earliest, pending.deadlineMs);
            }
        }
        return earliest;
    }

    /** Completes and removes all requests. */
    void drain(Completion completion) {
        appended.forEach(pending -> completeOnce(pending, completion));
        duplicates.forEach(pending -> completeOnce(pending, completion));
        appended.clear();
        duplicates.clear();
        earliestDeadlineMs = Long.MAX_VALUE;
    }

    /** Returns a time no later than the earliest deadline, or Long.MAX_VALUE if no request waits. */
    long earliestDeadlineMs() {
        return isEmpty() ? Long.MAX_VALUE : earliestDeadlineMs;
    }

    private static void completeOnce(Pending pending, Completion completion) {
        if (!pending.isCompleted) {
            pending.isCompleted = true;
            completion.complete(pending);
        }
    }
}
