package io.lograft.broker.host;

import io.lograft.broker.log.directory.LogDirectory;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs the file operations of one log directory in order, until the directory is closed. */
final class DirectoryStorageThread implements Executor {
    /** The directory has failed or is stopping, and is not written to any more. */
    static final class ClosedException extends IOException {
        private static final long serialVersionUID = 1;

        private ClosedException(LogDirectory directory) {
            super(directory + " is closed");
        }
    }

    private final LogDirectory directory;
    private final Executor thread;

    /** Owned by: storage thread. */
    private boolean isClosed;

    DirectoryStorageThread(LogDirectory directory, Executor thread) {
        this.directory = directory;
        this.thread = thread;
    }

    /** Runs a task even if the directory is closed. Any thread. */
    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    /** Runs a write. Fails with {@link ClosedException} if the directory is closed. Any thread. */
    CompletableFuture<Void> write(FileIoTask.Step step) {
        return FileIoTask.execute(thread, () -> {
            requireOpen();
            step.run();
        });
    }

    /** Runs a task, or drops it if the directory is closed when its turn comes. Any thread. */
    void unlessClosed(Runnable task) {
        thread.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** Throws if the directory is closed. On the storage thread. */
    void requireOpen() throws ClosedException {
        if (isClosed) {
            throw new ClosedException(directory);
        }
    }

    /** Refuses all later writes. On the storage thread. */
    void close() {
        isClosed = true;
    }
}
