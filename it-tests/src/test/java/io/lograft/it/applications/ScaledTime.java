package io.lograft.it.applications;

import java.time.Duration;

/**
 * Shortens the default timeouts of all clients and of nginx by one factor, so that defaults which contradict each other
 * still do. A timeout that watches whether a process is alive has a floor, because a busy machine delays heartbeats.
 */
final class ScaledTime {
    static final int FACTOR = 10;
    static final Duration LIVENESS_MIN = Duration.ofSeconds(5);

    private ScaledTime() {}

    static Duration of(Duration time) {
        return time.dividedBy(FACTOR);
    }

    static Duration ofLiveness(Duration time) {
        return of(time).compareTo(LIVENESS_MIN) < 0 ? LIVENESS_MIN : of(time);
    }
}
