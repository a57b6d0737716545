package io.lograft.broker.concurrent;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A virtual thread for each task: for work that waits for peers on the network, where one that says nothing more must
 * not hold up the others. The caller bounds how many there are, and how long each may wait. Any thread.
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
        var unused = Thread.ofVirtual().name(name).start(() -> {
            try {
                task.run();
            } catch (Throwable broken) {
                fatalHandler.accept(broken);
            }
        });
    }
}
