package io.lograft.broker.host;

import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the files of deleted logs ({@link DeferredDirectoryDeleter}) from a log directory, one purge at a time. It
 * uses a separate thread, because removing many gigabytes must not delay metadata changes or flushes. Owned by: storage
 * thread.
 */
final class DeletedLogPurger {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedLogPurger.class);

    private final FileStore store;
    private final DeferredDirectoryDeleter deleted;
    private final Executor thread;
    private final Consumer<IOException> directoryFailed;
    /** Whether a purge is queued. It will cover everything marked for deletion before it starts. */
    private final AtomicBoolean isWaiting = new AtomicBoolean();

    private volatile boolean isEnded;
    private CompletableFuture<Void> idle;

    DeletedLogPurger(FileStore store, Executor thread, Consumer<IOException> directoryFailed) {
        this.store = store;
        this.deleted = new DeferredDirectoryDeleter(store);
        this.thread = thread;
        this.directoryFailed = directoryFailed;
    }

    /** Schedules a purge, after a log has been marked for deletion. */
    void begin() {
        if (!isEnded && isWaiting.compareAndSet(false, true)) {
            thread.execute(this::purge);
        }
    }

    private void purge() {
        isWaiting.set(false);
        try {
            int count = deleted.delete(() -> isEnded);
            if (count > 0) {
                LOG.info("{}: the files of {} replicas that were deleted are gone", store, count);
            }
        } catch (IOException failed) {
            if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
                // The purge fsyncs the directory for new logs too, and Linux may report that failure only once.
                directoryFailed.accept(failed);
            } else {
                LOG.error(
                        "{}: cannot remove the files of deleted replicas; retrying at the next deletion or start: {}",
                        store,
                        failed.toString());
            }
        }
    }

    /**
     * Stops purging after the current file, and then completes. The remaining files are removed after the next startup.
     */
    CompletableFuture<Void> end() {
        if (!isEnded) {
            isEnded = true;
            CompletableFuture<Void> ended = new CompletableFuture<>();
            thread.execute(() -> ended.complete(null));

            idle = ended;
        }
        return idle;
    }
}
