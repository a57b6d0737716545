package io.lograft.broker.remote;

import io.lograft.model.Backoff;

/** Tracks the exponential backoff after failed remote storage operations. */
final class RemoteRetryBackoff {
    private final Backoff backoff;
    private long delayMs;
    private long untilMs = Long.MIN_VALUE;

    RemoteRetryBackoff(long pauseMsMax) {
        this.backoff = new Backoff(500, pauseMsMax);
    }

    boolean isOver(long nowMs) {
        return nowMs >= untilMs;
    }

    void failed(long nowMs) {
        delayMs = backoff.afterMs(delayMs);
        untilMs = nowMs + delayMs;
    }

    void succeeded() {
        delayMs = 0;
    }
}
