package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;

/** Tells for how long another loop has stood still. Owned by: the loop that watches. */
final class LoopWatch {
    private final EventLoop watched;
    private long stepCount = -1;
    private long movedMs;

    LoopWatch(EventLoop watched) {
        this.watched = watched;
    }

    /** A loop that has moved gets an empty task, so an idle one moves too. A stalled one gets no more. */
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
