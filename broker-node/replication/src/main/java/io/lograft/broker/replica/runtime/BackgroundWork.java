package io.lograft.broker.replica.runtime;

/**
 * Lets one task at a time use a log's files on another thread; the log is closed only after it. Owned by: partition
 * loop.
 */
final class BackgroundWork {
    private boolean isRunning;
    /** Null until the replica stops. */
    private Runnable whenIdle;

    boolean mayBegin() {
        return !isRunning && whenIdle == null;
    }

    void begin() {
        isRunning = true;
    }

    void end() {
        isRunning = false;
        if (whenIdle != null) {
            whenIdle.run();
        }
    }

    void stop(Runnable then) {
        whenIdle = then;
        if (!isRunning) {
            then.run();
        }
    }
}
