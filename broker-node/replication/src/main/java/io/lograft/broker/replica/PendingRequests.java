package io.lograft.broker.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The acks=all produce requests that wait for a partition's high watermark, like Kafka's produce purgatory. They are
 * queued in offset order; duplicates have older offsets and are kept separately. Owned by: partition loop.
 */
final class PendingRequests {

    /** A waiting request. It may stay in the queue after a timeout has completed it. */
    static final class Pending {
        final long requestId;
        final long baseOffset;
        final long nextOffset;
        final long deadlineMs;
        final boolean duplicate;
        boolean answered;

        Pending(long requestId, long baseOffset, long nextOffset, long deadlineMs, boolean duplicate) {
            this.requestId = requestId;
            this.baseOffset = baseOffset;
            this.nextOffset = nextOffset;
            this.deadlineMs = deadlineMs;
            this.duplicate = duplicate;
        }
    }

    /** A callback that completes a request. */
    interface Answer {
        void to(Pending pending);
    }

    private final int max;
    private final ArrayDeque<Pending> appended = new ArrayDeque<>();
    private final List<Pending> duplicates = new ArrayList<>();
    private long earliestDeadlineMs = Long.MAX_VALUE;

    PendingRequests(int max) {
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

    /** Removes this request after its append has failed, if it was the last one added. */
    void takeBack(long requestId) {
        Pending last = appended.peekLast();
        if (last != null && last.requestId == requestId) {
            appended.pollLast();
        }
    }

    boolean isEmpty() {
        return appended.isEmpty() && duplicates.isEmpty();
    }

    /** Completes the requests that end at or below the high watermark. */
    void committed(long highWatermark, Answer answer) {
        Pending head = appended.peekFirst();
        while (head != null && head.nextOffset <= highWatermark) {
            appended.pollFirst();
            answerOnce(head, answer);
            head = appended.peekFirst();
        }
        if (!duplicates.isEmpty()) {
            for (Iterator<Pending> waiting = duplicates.iterator(); waiting.hasNext(); ) {
                Pending pending = waiting.next();
                if (pending.nextOffset <= highWatermark) {
                    waiting.remove();
                    answerOnce(pending, answer);
                }
            }
        }
    }

    /** Completes the requests that have timed out. Their batches stay in the log and may still be committed. */
    void expire(long nowMs, Answer answer) {
        long earliest = expire(appended, nowMs, answer);
        earliestDeadlineMs = Math.min(earliest, expire(duplicates, nowMs, answer));
        duplicates.removeIf(pending -> pending.answered);
        while (!appended.isEmpty() && appended.peekFirst().answered) {
            appended.pollFirst();
        }
    }

    private static long expire(Iterable<Pending> queue, long nowMs, Answer answer) {
        long earliest = Long.MAX_VALUE;
        for (Pending pending : queue) {
            if (!pending.answered && pending.deadlineMs <= nowMs) {
                answerOnce(pending, answer);
            } else if (!pending.answered) {
                earliest = Math.min(earliest, pending.deadlineMs);
            }
        }
        return earliest;
    }

    /** Completes and removes all requests. */
    void drain(Answer answer) {
        appended.forEach(pending -> answerOnce(pending, answer));
        duplicates.forEach(pending -> answerOnce(pending, answer));
        appended.clear();
        duplicates.clear();
        earliestDeadlineMs = Long.MAX_VALUE;
    }

    /** Returns a time no later than the earliest deadline, or Long.MAX_VALUE if no request waits. */
    long earliestDeadlineMs() {
        return isEmpty() ? Long.MAX_VALUE : earliestDeadlineMs;
    }

    private static void answerOnce(Pending pending, Answer answer) {
        if (!pending.answered) {
            pending.answered = true;
            answer.to(pending);
        }
    }
}
