package io.lograft.broker.remote;

/** The pause after a failure, which doubles with each further one. */
final class RetryPause {
    private static final long FIRST_MS = 500;

    private final long pauseMsMax;
    private long pauseMs;
    private long untilMs = Long.MIN_VALUE;

    RetryPause(long pauseMsMax) {
        this.pauseMsMax = pauseMsMax;
    }

    boolean isOver(long nowMs) {
        return nowMs >= untilMs;
    }

    void failed(long nowMs) {
        pauseMs = Math.clamp(2 * pauseMs, FIRST_MS, pauseMsMax);
        untilMs = nowMs + pauseMs;
    }

    void succeeded() {
        pauseMs = 0;
    }
}
