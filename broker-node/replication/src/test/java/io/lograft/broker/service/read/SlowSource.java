package io.lograft.broker.service.read;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The local log, as if it had to be fetched first: nothing can be read until the test says so. */
public final class SlowSource implements FetchBatchSource {
    private final CompletableFuture<Void> arrival = new CompletableFuture<>();
    private int preparations;
    private boolean isNextReadMissed;

    @Override
    public Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset, int bytesMax) {
        if (arrival.isDone()) {
            return Optional.empty();
        }
        preparations++;
        return Optional.of(arrival);
    }

    @Override
    public LogReadResult read(
            ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        return LOCAL.read(partition, offset, limit, end, memory);
    }

    @Override
    public ReadCommittedResult readCommitted(
            ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        if (isNextReadMissed) {
            isNextReadMissed = false;
            partition.wakeWatchers();
            return new ReadCommittedResult(new LogReadResult.Batches(List.of(), offset, 0), List.of());
        }
        return LOCAL.readCommitted(partition, offset, limit, end, memory);
    }

    @Override
    public boolean isLoss(Throwable failure) {
        return failure instanceof FileNotFoundException;
    }

    /** The next read of committed records finds nothing and wakes the readers, as if its segment had just gone. */
    public void missNextRead() {
        isNextReadMissed = true;
    }

    public void lose() {
        arrival.completeExceptionally(new FileNotFoundException("the object is missing"));
    }

    public void arrive() {
        arrival.complete(null);
    }

    public void fail(String why) {
        arrival.completeExceptionally(new IOException(why));
    }

    /** How often a reader was told to wait. */
    public int preparations() {
        return preparations;
    }
}
