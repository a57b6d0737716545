package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileDeletionTask;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files of segments that retention or compaction has removed from a log. Deletions run on the thread pool
 * for log flushes. Each log deletes only one segment at a time, to leave threads free for flushing. Owned by: partition
 * loop.
 *
 * <p>A segment's indexes and snapshots are deleted with it.
 */
final class SegmentDeleter {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentDeleter.class);
    private static final long IDLE = Long.MAX_VALUE;

    private final ReplicaContext partition;
    private final Deque<FileDeletionTask> deletions = new ArrayDeque<>();
    private final BackgroundLogTaskLock work = new BackgroundLogTaskLock();

    /** Since when there have always been segments to delete. Read by any thread. */
    private volatile long busySinceMs = IDLE;

    SegmentDeleter(ReplicaContext partition) {
        this.partition = partition;
    }

    void deleteDiscarded() {
        deletions.addAll(partition.log().takeDiscarded());
        deleteNext();
    }

    private void deleteNext() {
        FileDeletionTask next = work.mayBegin() ? deletions.poll() : null;
        if (next != null) {
            busySinceMs = Math.min(busySinceMs, partition.loop().clock().nowMs());
            work.begin();
            partition.dependencies().flushThreads().execute(() -> delete(next));
        }
    }

    private void delete(FileDeletionTask segment) {
        try {
            segment.run();
            if (segment.recordBytes() > 0) {
                partition.dependencies().metrics().deleted(segment.recordBytes());
            }
            partition.loop().execute(this::deleted);
        } catch (IOException failed) {
            partition.loop().execute(() -> {
                if (DiskFault.of(failed) == DiskFault.FILE || DiskFault.of(failed) == DiskFault.SHORTAGE) {
                    // No record depends on it; it is tried again when the log is opened.
                    LOG.warn(
                            "{}: cannot remove the files of a deleted segment: {}",
                            partition.name(),
                            DiskFault.describe(failed));
                } else {
                    partition.storageFailed(failed);
                }
                deleted();
            });
        }
    }

    private void deleted() {
        work.end();
        if (deletions.isEmpty()) {
            busySinceMs = IDLE;
        }
        deleteNext();
    }

    boolean isBusy() {
        return busySinceMs != IDLE;
    }

    /** Returns for how long there have always been segments to delete. Any thread. */
    long backlogMs() {
        long sinceMs = busySinceMs;
        return sinceMs == IDLE ? 0 : partition.loop().clock().nowMs() - sinceMs;
    }

    /** Runs the task once no deletion is running. Queued segments are deleted when the log is next opened. */
    void stop(Runnable whenIdle) {
        work.stop(whenIdle);
    }
}
