package io.lograft.broker.replica.runtime;

import java.util.function.BooleanSupplier;

/**
 * How often retention is checked, and whether it may trust the clock.
 *
 * @param intervalMs the time between two checks of a partition ({@code log.retention.check.interval.ms})
 * @param isClockSound false while this broker's clock disagrees with the controller's, or that is unknown. Nothing is
 *     then deleted by age. Called by any thread.
 */
public record RetentionSchedule(long intervalMs, BooleanSupplier isClockSound) {
    public RetentionSchedule {
        if (intervalMs < 1) {
            throw new IllegalArgumentException("log.retention.check.interval.ms=" + intervalMs + ": must be 1 or more");
        }
    }
}
