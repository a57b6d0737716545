package io.lograft.broker.log.journal;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;

/**
 * Frees one half of a log directory's write-ahead journal for reuse, by fsyncing the log segments whose batches that
 * half holds. Several threads may share the work.
 */
public final class JournalSpaceReclaimTask {
    /** A segment with batches in the journal. If {@code includesFolder}, the names in its folder need an fsync too. */
    record Unforced(LogFile segment, boolean includesFolder) {}

    private final FileStore store;
    private final Deque<Unforced> waiting;
    private int unforcedCount;
    /** Null unless a segment could not be forced. */
    private IOException failure;

    JournalSpaceReclaimTask(FileStore store, Collection<Unforced> segments) {
        this.store = store;
        this.waiting = new ArrayDeque<>(segments);
        this.unforcedCount = segments.size();
    }

    /** Forces one segment. False if none is left, or one has failed. */
    public boolean forceNext() {
        Unforced next = next();
        if (next == null) {
            return false;
        }
        try {
            force(next.segment());
            if (next.includesFolder()) {
                syncFolder(AtomicFileIo.parent(next.segment().path()));
            }
            forced();
            return true;
        } catch (IOException failed) {
            failed(failed);
            return false;
        }
    }

    private void force(LogFile segment) throws IOException {
        try {
            segment.force();
        } catch (ClosedChannelException closed) {
            forceByName(segment.path());
        }
    }

    /**
     * Reopens a closed segment to fsync it. An abandoned log has closed it without an fsync, and may be opened again.
     */
    private void forceByName(String path) throws IOException {
        try (LogFile reopened = store.open(path, FileStore.OpenMode.WRITE)) {
            reopened.force();
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE || store.exists(path)) {
                throw failed;
            }
        }
    }

    private void syncFolder(String folder) throws IOException {
        try {
            store.syncDirectory(folder);
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE || store.exists(folder)) {
                throw failed;
            }
        }
    }

    private synchronized Unforced next() {
        return failure == null ? waiting.poll() : null;
    }

    private synchronized void forced() {
        unforcedCount--;
    }

    private synchronized void failed(IOException failed) {
        if (failure == null || DiskFault.of(failed) == DiskFault.DIRECTORY) {
            failure = failed;
        }
    }

    synchronized boolean isDone() {
        return unforcedCount == 0;
    }

    public synchronized Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }
}
