package io.lograft.broker.service.read;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.replica.runtime.DiskReadTimeoutGuard;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * Runs the reads of one {@link PartitionFetchCursor} on the disk's threads, one at a time. A read is
 * {@linkplain #start started}, {@linkplain #await awaited} unless it has ended already, and then taken or dropped.
 *
 * <p>Owned by: the cursor's loop, except for {@link #partitionChanged}.
 */
final class FetchCursorDiskReader {
    /** How often a waiting reader checks whether the disk answers. */
    static final long CHECK_INTERVAL_MS = 100;

    /** A reader whose loop must not block, and the tenant that is charged for its reads until it takes them. */
    record NonBlockingReader(EventLoop loop, Tenant tenant) {}

    private final ReplicaRuntime partition;
    private final Executor loop;
    /** Null if the reader blocks while the disk reads. */
    private final NonBlockingReader reader;

    /** The read that the disk is running, or whose result has not been taken. Null if there is none. */
    private ConsumerDiskRead read;

    /** The end offset that the read was given. */
    private long endOffset;

    private volatile boolean hasChangedSinceStart;
    private boolean isWaiting;
    private boolean isCheckScheduled;
    private long timeNs;

    FetchCursorDiskReader(ReplicaRuntime partition, Executor loop, NonBlockingReader reader) {
        this.partition = partition;
        this.loop = loop;
        this.reader = reader;
    }

    /** Returns true if {@link #start} waits for the read until it ends or times out. Such a read cannot be awaited. */
    boolean isBlocking() {
        return reader == null;
    }

    /** Returns true while the disk does not answer, whichever cursor's read it is running. */
    boolean isSilent() {
        return guard().isSilent();
    }

    private DiskReadTimeoutGuard guard() {
        return partition.diskThreads().consumerReads();
    }

    /** Starts a read of the offsets below {@code end}, and returns true if it has ended already. */
    boolean start(ConsumerDiskRead next, long end) {
        endOffset = end;
        hasChangedSinceStart = false;
        read = next;
        if (isBlocking()) {
            read.startAndWait(guard());
        } else {
            read.start(guard(), reader.tenant());
        }
        return read.isDone();
    }

    /**
     * Runs {@code ended} on the loop when the read has ended, unless it was dropped. If the disk stops answering before
     * that, {@code silent} runs. A cursor must always pass the same action for it, because its reads share a timer.
     */
    void await(Runnable ended, Runnable silent) {
        isWaiting = true;
        ConsumerDiskRead started = read;
        started.whenDone(() -> loop.execute(() -> {
            if (started.equals(read)) {
                timeNs += started.tookNs();
                isWaiting = false;
                ended.run();
            }
        }));
        scheduleCheck(silent);
    }

    /** One timer serves all reads until it is due, because most of them take microseconds. */
    private void scheduleCheck(Runnable silent) {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            reader.loop().schedule(CHECK_INTERVAL_MS, () -> check(silent));
        }
    }

    private void check(Runnable silent) {
        isCheckScheduled = false;
        if (isWaiting && isSilent()) {
            silent.run();
        } else if (isWaiting) {
            scheduleCheck(silent);
        }
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Returns the offset of the read, which must exist. */
    long offset() {
        return read.offset();
    }

    boolean hasResult() {
        return read != null && !isWaiting;
    }

    /** Returns true if the result answers this read, and the log still begins at or below its offset. */
    boolean hasResultFor(long from, LogReadSizeLimit size, long logStartOffset) {
        return read != null && read.offset() == from && read.fits(size) && from >= logStartOffset;
    }

    /**
     * After an empty result the reader waits for the next change, so it must be woken again for one that came during the
     * read. Repeating the read at once would hold up its other partitions for as long as producers write to this one.
     */
    boolean isEmptyResultOutdated(long end) {
        return read.isEmpty() && (hasChangedSinceStart || endOffset != end);
    }

    /** Records that the partition's bounds or leadership have changed. Called on the partition's loop. */
    void partitionChanged() {
        hasChangedSinceStart = true;
    }

    /** Returns the batches of the read that has ended, which are then valid as long as this loan. */
    ReadCommittedResult take(SegmentReadCache.Loan memory) throws IOException {
        return detach().take(memory);
    }

    /** Abandons the read, if there is one, and gives its memory back. */
    void drop() {
        if (read != null) {
            detach().abandon();
        }
    }

    private ConsumerDiskRead detach() {
        ConsumerDiskRead detached = read;
        read = null;
        isWaiting = false;
        return detached;
    }

    /** Returns how long the awaited reads have taken since the last call. */
    long takeTimeNs() {
        long taken = timeNs;
        timeNs = 0;
        return taken;
    }
}
