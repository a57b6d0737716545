package io.lograft.broker.concurrent;

import java.util.function.Supplier;

/** Lets a test call code that waits as a {@link Task}. */
public final class TestTasks {
    private TestTasks() {}

    /** Returns the procedure's result, or throws its exception. What it awaits must not need the test's thread. */
    public static <T> T inTask(Supplier<T> procedure) {
        return TaskQueue.runAlone("test", procedure);
    }

    public static void runInTask(Runnable procedure) {
        inTask(() -> {
            procedure.run();
            return null;
        });
    }
}
