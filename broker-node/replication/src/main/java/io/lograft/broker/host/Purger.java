package io.lograft.broker.host;

import io.lograft.broker.log.io.DeletedTrees;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what was given away in a log directory ({@link DeletedTrees}), one purge at a time, on a thread of its own:
 * it takes long where there are many gigabytes, and neither the metadata's news nor the flushes of other replicas wait
 * for it. Owned by: storage thread.
 */
final class Purger {
    private static final Logger LOG = LoggerFactory.getLogger(Purger.class);

    private final FileStore store;
    private final DeletedTrees deleted;
    private final Executor thread;
    /** A purge waits for its turn; it sees all that is given away by then. */
    private final AtomicBoolean isWaiting = new AtomicBoolean();

    private volatile boolean isEnded;
    private CompletableFuture<Void> idle;

    Purger(FileStore store, Executor thread) {
        this.store = store;
        this.deleted = new DeletedTrees(store);
        this.thread = thread;
    }

    /** Something was given away. */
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
            // No replica depends on them. A disk that is broken fails its next flush, too.
            LOG.error(
                    "{}: cannot remove the files of deleted replicas; retrying at the next deletion or" + " start: {}",
                    store,
                    failed.toString());
        }
    }

    /** Ends with the file that is being deleted, if any, and completes then; the rest waits for the next start. */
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
