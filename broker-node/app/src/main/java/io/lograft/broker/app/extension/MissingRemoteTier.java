package io.lograft.broker.app.extension;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves the reads of a broker without remote storage. It refuses those that need records which only the tier has. */
enum MissingRemoteTier implements FetchBatchSource, RemoteTimestampLookup {
    INSTANCE;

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
        return LOCAL.readCommitted(partition, offset, limit, end, memory);
    }

    @Override
    public Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset, int bytesMax) {
        if (offset >= partition.log().logStartOffset()) {
            return Optional.empty();
        }
        RemoteOffsetRange remote = partition.log().remote();
        return offset >= remote.startOffset() && offset < remote.endOffset()
                ? Optional.of(refused())
                : Optional.empty();
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> firstFrom(ReplicaRuntime partition, long timestampMs) {
        return search(partition, timestampMs);
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> greatestFrom(ReplicaRuntime partition, long timestampMs) {
        return search(partition, timestampMs);
    }

    @Override
    public long estimateMs(ReplicaRuntime partition, long offset) {
        return OffsetLookupResult.NONE;
    }

    private static CompletableFuture<Optional<OffsetAndTime>> search(ReplicaRuntime partition, long timestampMs) {
        long localStart = partition.log().logStartOffset();
        RemoteOffsetRange remote = partition.log().remote();
        return remote.firstOffset(localStart) < localStart && remote.maxTimestampMs() >= timestampMs
                ? refused()
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private static <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(new IOException("this broker has no option for remote storage"));
    }
}
