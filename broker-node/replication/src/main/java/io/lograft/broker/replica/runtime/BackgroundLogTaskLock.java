package io.lograft.broker.replica.runtime;

/**
 * Allows one background task at a time to use the files of a replica's log, and delays closing the log until that task
 * ends. It never blocks. Owned by: partition loop.
 */
final class BackgroundLogTaskLock {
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
