package io.lograft.broker.concurrent;

import java.util.concurrent.atomic.AtomicLong;

/** A clock that shows the time which a test has set. Any thread may set it. */
public record ManualClock(AtomicLong timeMs) implements Clock {
    @Override
    public long nowMs() {
        return timeMs.get();
    }

    @Override
    public long wallMs() {
        return timeMs.get();
    }
}
