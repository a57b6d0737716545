package io.lograft.broker.remote;

import io.lograft.model.Backoff;

/** Tracks the exponential backoff after failed remote storage operations. */
final class RetryPause {
    private final Backoff pauses;
    private long pauseMs;
    private long untilMs = Long.MIN_VALUE;

    RetryPause(long pauseMsMax) {
        this.pauses = new Backoff(500, pauseMsMax);
    }

    boolean isOver(long nowMs) {
        return nowMs >= untilMs;
    }

    void failed(long nowMs) {
        pauseMs = pauses.afterMs(pauseMs);
        untilMs = nowMs + pauseMs;
    }

    void succeeded() {
        pauseMs = 0;
    }
}
