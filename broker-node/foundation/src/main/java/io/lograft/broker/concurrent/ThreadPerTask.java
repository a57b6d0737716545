package io.lograft.broker.concurrent;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * An executor that starts a virtual thread for each task. It is for work that blocks on network peers, where one
 * unresponsive peer must not delay the others. The caller limits the number and duration of tasks. Thread-safe.
 */
public final class ThreadPerTask implements Executor {
    private final String name;
    private final Consumer<Throwable> fatalHandler;

    /** Starts no thread yet. */
    public ThreadPerTask(String name, Consumer<Throwable> fatalHandler) {
        this.name = name;
        this.fatalHandler = fatalHandler;
    }

    /** Runs the task; one that throws ends the process by the fatal handler. */
    @Override
    public void execute(Runnable task) {
        Thread.ofVirtual().name(name).start(() -> {
            try {
                task.run();
            } catch (Throwable broken) {
                fatalHandler.accept(broken);
            }
        });
    }
}
