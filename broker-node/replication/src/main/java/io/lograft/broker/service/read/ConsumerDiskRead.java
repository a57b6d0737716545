package io.lograft.broker.service.read;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.replica.runtime.DiskReadTimeoutGuard;
import io.lograft.model.FutureErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One read of a {@link PartitionFetchCursor} that runs on a disk's thread. It has a loan of its own, because it may
 * outlast its reader. It must end by {@link #take} or {@link #abandon}. Owned by: the cursor's loop.
 */
final class ConsumerDiskRead {
    /** Reads batches into the memory of a loan. Any thread. */
    interface Source {
        ReadCommittedResult read(SegmentReadCache.Loan memory) throws IOException;
    }

    private final long offset;
    private final LogReadSizeLimit size;
    private final Source source;
    private final SegmentReadCache.Loan memory;
    private volatile boolean isAbandoned;

    /** Null until the read is started. Its completion publishes {@link #batches} and {@link #memory} to the loop. */
    private CompletableFuture<Long> tookNs;

    private ReadCommittedResult batches;

    /** Makes room for the disk's next read. */
    private Runnable release = () -> {};

    ConsumerDiskRead(long offset, LogReadSizeLimit size, Source source, SegmentReadCache.Loan memory) {
        this.offset = offset;
        this.size = size;
        this.source = source;
        this.memory = memory;
    }

    void start(DiskReadTimeoutGuard disk, Tenant tenant) {
        DiskReadTimeoutGuard.StartedRead started = disk.start(tenant, size.bytesMax(), () -> isAbandoned, this::run);
        release = started.release();
        tookNs = started.tookNs();
    }

    void startAndWait(DiskReadTimeoutGuard disk) {
        tookNs = disk.startAndWait(this::run);
    }

    private void run() throws IOException {
        if (!isAbandoned) {
            batches = source.read(memory);
        }
    }

    long offset() {
        return offset;
    }

    boolean isDone() {
        return tookNs.isDone();
    }

    /** Runs the task, on any thread, once the read has succeeded or failed. */
    void whenDone(Runnable task) {
        tookNs.whenComplete((duration, failure) -> task.run());
    }

    /** Returns how long the finished read has taken, or 0 if it has failed. */
    long tookNs() {
        return tookNs.isCompletedExceptionally() ? 0 : tookNs.join();
    }

    /** Returns true if the finished read has succeeded without finding a batch. */
    boolean isEmpty() {
        return batches != null && batches.read() instanceof LogReadResult.Batches read && read.sizeBytes() == 0;
    }

    /** Returns false if the finished read has more bytes than a reader can take whose limits have fallen meanwhile. */
    boolean fits(LogReadSizeLimit now) {
        if (batches == null || !(batches.read() instanceof LogReadResult.Batches read)) {
            return true;
        }
        boolean hasFallen = now.bytesMax() < size.bytesMax() || now.firstBatchBytesMax() < read.sizeBytes();
        return read.sizeBytes() <= now.bytesMax() || !hasFallen;
    }

    /** Returns the batches of the finished read, which are then valid as long as the reader's loan. */
    ReadCommittedResult take(SegmentReadCache.Loan reader) throws IOException {
        try {
            tookNs.join();
        } catch (CompletionException failed) {
            memory.close();
            throw (IOException) FutureErrors.unwrap(failed);
        } finally {
            release.run();
        }
        reader.adopt(memory);
        return batches;
    }

    /** Gives the memory back once the read has ended. A late failure is ignored, because the next read hits it again. */
    void abandon() {
        isAbandoned = true;
        whenDone(() -> {
            memory.close();
            release.run();
        });
    }
}
