package io.lograft.cli;

import io.lograft.client.LograftException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Limits how long a CLI command polls or retries. The caller resets the deadline whenever there is progress. Not
 * thread-safe.
 */
public final class Deadline {
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(60);
    private static final Duration LEFT_MIN = Duration.ofMillis(1);
    private static final long RETRY_MS = 250;

    private final Duration limit;
    private final LongSupplier clockNs;
    private long sinceNs;

    /** A request to a cluster. */
    public interface Request<T> {
        T send() throws InterruptedException;
    }

    /** Starts now. */
    public Deadline(Duration limit) {
        this(limit, System::nanoTime);
    }

    /** Starts now, on the given nanosecond clock. */
    public Deadline(Duration limit, LongSupplier clockNs) {
        this.limit = limit;
        this.clockNs = clockNs;
        this.sinceNs = clockNs.getAsLong();
    }

    /** Returns a deadline that never expires. */
    public static Deadline unlimited() {
        return new Deadline(ChronoUnit.FOREVER.getDuration());
    }

    /**
     * Sends a request to a cluster that has responded before. It retries through an outage of up to a minute, because
     * the awaited work continues afterwards.
     */
    public static <T> T retryThroughOutage(Request<T> request) throws InterruptedException {
        return new Deadline(OUTAGE_MAX).retrying(request, Deadline::isOutage);
    }

    /** Returns true if the failure is temporary, and ends once the brokers and a controller can be reached again. */
    public static boolean isOutage(LograftException failed) {
        return switch (failed.code()) {
            case UNAVAILABLE, REQUEST_TIMED_OUT, BUSY, CONTROLLER_UNAVAILABLE, OUTCOME_UNKNOWN -> true;
            default -> false;
        };
    }

    /** Checks the condition after each pause until it holds. False if the time is over first. */
    public boolean until(BooleanSupplier condition, long pauseMs) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (!sleep(pauseMs)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Sends the request, and retries after each retriable failure. Throws the last failure once the deadline has
     * expired.
     */
    public <T> T retrying(Request<T> request, Predicate<LograftException> isRetriable) throws InterruptedException {
        while (true) {
            try {
                return request.send();
            } catch (LograftException failed) {
                if (!isRetriable.test(failed) || !sleep(RETRY_MS)) {
                    throw failed;
                }
            }
        }
    }

    /** Waits before the next check of a loop. False at once if the time is over. */
    public boolean sleep(long pauseMs) throws InterruptedException {
        if (isExpired()) {
            return false;
        }
        Thread.sleep(pauseMs);
        return true;
    }

    /** Restarts the time limit, after progress. */
    public void reset() {
        sinceNs = clockNs.getAsLong();
    }

    public Duration limit() {
        return limit;
    }

    /** The time since the last progress. */
    public Duration elapsed() {
        return Duration.ofNanos(clockNs.getAsLong() - sinceNs);
    }

    /** Returns the remaining time. It is at least a millisecond, because requests treat zero as the default timeout. */
    public Duration remaining() {
        Duration left = limit.minus(elapsed());
        return left.compareTo(LEFT_MIN) < 0 ? LEFT_MIN : left;
    }

    public boolean isExpired() {
        return elapsed().compareTo(limit) >= 0;
    }
}
