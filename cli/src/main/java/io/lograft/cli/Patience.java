package io.lograft.cli;

import io.lograft.client.LograftException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** How long a command waits: a time limit that starts again whenever there is progress. For one thread. */
public final class Patience {
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(60);
    private static final Duration LEFT_MIN = Duration.ofMillis(1);
    private static final long RETRY_MS = 250;

    private final Duration limit;
    private final LongSupplier clockNs;
    private long sinceNs;

    /** Starts now. */
    public Patience(Duration limit) {
        this(limit, System::nanoTime);
    }

    /** The same with another clock, in nanoseconds. */
    public Patience(Duration limit, LongSupplier clockNs) {
        this.limit = limit;
        this.clockNs = clockNs;
        this.sinceNs = clockNs.getAsLong();
    }

    /**
     * Asks a cluster that has answered before. It keeps asking through an outage of up to a minute, because the work
     * that the command waits for goes on after it.
     */
    public static <T> T throughOutage(Supplier<T> question) throws InterruptedException {
        Patience patience = new Patience(OUTAGE_MAX);
        while (true) {
            try {
                return question.get();
            } catch (LograftException failed) {
                if (!isOutage(failed) || patience.isOver()) {
                    throw failed;
                }
                Thread.sleep(RETRY_MS);
            }
        }
    }

    private static boolean isOutage(LograftException failed) {
        return switch (failed.code()) {
            case UNAVAILABLE, REQUEST_TIMED_OUT, BUSY, CONTROLLER_UNAVAILABLE, OUTCOME_UNKNOWN -> true;
            default -> false;
        };
    }

    /** There was progress, so the time starts again. */
    public void renew() {
        sinceNs = clockNs.getAsLong();
    }

    /** The time since the last progress. */
    public Duration waited() {
        return Duration.ofNanos(clockNs.getAsLong() - sinceNs);
    }

    /** The rest of the time; at least a millisecond, as a request takes zero for its default. */
    public Duration left() {
        Duration left = limit.minus(waited());
        return left.compareTo(LEFT_MIN) < 0 ? LEFT_MIN : left;
    }

    public boolean isOver() {
        return waited().compareTo(limit) >= 0;
    }
}
