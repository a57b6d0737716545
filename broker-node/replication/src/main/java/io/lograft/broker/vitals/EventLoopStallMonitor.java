package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;

/** Measures how long another event loop has made no progress. Owned by: the monitoring loop. */
final class EventLoopStallMonitor {
    private final EventLoop watched;
    private long stepCount = -1;
    private long movedMs;

    EventLoopStallMonitor(EventLoop watched) {
        this.watched = watched;
    }

    /**
     * Returns how long the loop has been stalled. After any progress it submits one empty task, so that an idle loop
     * does not seem stalled.
     */
    long stalledMs(long nowMs) {
        long seen = watched.stepCount();
        if (seen != stepCount) {
            stepCount = seen;
            movedMs = nowMs;
            watched.execute(() -> {});
        }
        return nowMs - movedMs;
    }
}
