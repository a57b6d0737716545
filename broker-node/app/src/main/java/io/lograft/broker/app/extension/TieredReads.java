package io.lograft.broker.app.extension;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Passes a broker's reads on to the option that has the tier behind the local logs. The services that read are built
 * before the options, so they all get this object. It allocates nothing, and each of its calls has only one target.
 */
public final class TieredReads implements FetchBatchSource, RemoteTimestampLookup {
    private FetchBatchSource batches = MissingRemoteTier.INSTANCE;
    private RemoteTimestampLookup times = MissingRemoteTier.INSTANCE;

    TieredReads() {}

    void use(FetchBatchSource source, RemoteTimestampLookup lookup) {
        batches = source;
        times = lookup;
    }

    @Override
    public LogReadResult read(
            ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        return batches.read(partition, offset, limit, end, memory);
    }

    @Override
    public ReadCommittedResult readCommitted(
            ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
            throws IOException {
        return batches.readCommitted(partition, offset, limit, end, memory);
    }

    @Override
    public FetchBatchSource scattered() {
        return batches.scattered();
    }

    @Override
    public FetchBatchSource local() {
        return batches.local();
    }

    @Override
    public Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset, int bytesMax) {
        return batches.prepare(partition, offset, bytesMax);
    }

    @Override
    public boolean isLoss(Throwable failure) {
        return batches.isLoss(failure);
    }

    @Override
    public void leave(ReplicaRuntime partition, long offset) {
        batches.leave(partition, offset);
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> firstFrom(ReplicaRuntime partition, long timestampMs) {
        return times.firstFrom(partition, timestampMs);
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTime>> greatestFrom(ReplicaRuntime partition, long timestampMs) {
        return times.greatestFrom(partition, timestampMs);
    }

    @Override
    public long estimateMs(ReplicaRuntime partition, long offset) {
        return times.estimateMs(partition, offset);
    }
}
