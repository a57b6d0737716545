package io.lograft.broker.concurrent;

/** A loop that runs on the test's thread, and whose time passes when the test says so. */
public final class ManualLoop implements Clock {
    private final EventLoop loop =
            EventLoop.withoutThread("manual", this, () -> {}).allowTasks();
    private long nowMs;

    public EventLoop loop() {
        return loop;
    }

    /** Runs what waits, and what becomes due within this time. */
    public void pass(long ms) {
        loop.runBatch();
        for (long endMs = nowMs + ms; nowMs < endMs; ) {
            nowMs++;
            loop.runBatch();
        }
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }
}
