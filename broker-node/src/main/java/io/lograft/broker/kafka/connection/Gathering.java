package io.lograft.broker.kafka.connection;

import java.util.function.BooleanSupplier;

/**
 * Decides which of a connection's newest requests wait for the next ones. Kafka's producers send each batch as soon as it is
 * full, and each would cost every replica a message, an fsync and the wake-ups between them; requests that begin together
 * share these. The wait pays only where CPU time is short, and only for a producer that sends on without its answers.
 *
 * <p>Owned by: the connection's network loop.
 */
final class Gathering {
    static final int GROUP_COUNT_MIN = 4;

    /** Kafka's producers leave so many requests unanswered by default. */
    static final int GROUP_COUNT_MAX = 5;

    static final int GROUP_BYTES_MAX = 1 << 20;

    /** Half of Kafka's default batch. Smaller requests may come from threads that each wait for their answer. */
    static final int BULK_BYTES_MIN = 8 << 10;

    /** After so many vain waits in a row a producer has to show again that it sends on. */
    static final int MISSES_MAX = 3;

    private static final double NEWEST_ANSWER_WEIGHT = 0.1;

    private final long waitMsMax;
    private final BooleanSupplier areCoresBusy;
    private double usualAnswerMs;
    /** The most requests that the producer has had unanswered since its last vain wait, within the bounds of a group. */
    private int groupCount = GROUP_COUNT_MIN;

    private int missesLeft;
    private int heldCount;
    private int heldBytes;

    Gathering(long waitMsMax, BooleanSupplier areCoresBusy) {
        this.waitMsMax = waitMsMax;
        this.areCoresBusy = areCoresBusy;
    }

    /**
     * From a group's first request to {@link #timedOut}. No longer than an answer takes: the last requests before a
     * producer's flush fill no group, and it waits for them.
     */
    long waitMs() {
        return Math.min(waitMsMax, Math.round(usualAnswerMs));
    }

    /** A produce request was answered so long after it began. */
    void answered(long afterMs) {
        usualAnswerMs += NEWEST_ANSWER_WEIGHT * (afterMs - usualAnswerMs);
    }

    /** So many of the newest requests must not begin yet. */
    int heldCount() {
        return heldCount;
    }

    /** A produce request has come; it is one of the unanswered. */
    void produceArrived(int bytes, int unansweredCount) {
        boolean isBulk = bytes >= BULK_BYTES_MIN;
        if (isBulk && unansweredCount >= GROUP_COUNT_MIN) {
            groupCount = Math.clamp(unansweredCount, groupCount, GROUP_COUNT_MAX);
            missesLeft = MISSES_MAX;
        }
        if (heldCount == 0 && !(isBulk && missesLeft > 0 && waitMs() > 0 && areCoresBusy.getAsBoolean())) {
            return;
        }
        heldCount++;
        heldBytes += bytes;
        if (heldCount == groupCount || heldBytes >= GROUP_BYTES_MAX) {
            release();
        }
    }

    /** The group was not complete in time. */
    void timedOut() {
        missesLeft--;
        groupCount = GROUP_COUNT_MIN;
        release();
    }

    void release() {
        heldCount = 0;
        heldBytes = 0;
    }
}
