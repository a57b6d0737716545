package io.lograft.broker.service.read;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies a partition's batches to fetches, from the local log or from remote storage. Fetches run on the network
 * threads, so {@link #read} may block only on a local file, and only if its loan allows that. A slower source makes the
 * fetch wait through {@link #prepare} instead. Thread-safe.
 */
public interface FetchBatchSource {
    /** The replica's own log, which needs no preparation. */
    FetchBatchSource LOCAL = new FetchBatchSource() {
        @Override
        public LogReadResult read(
                ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
                throws IOException {
            return partition.log().read(offset, limit, end, memory);
        }

        @Override
        public ReadCommittedResult readCommitted(
                ReplicaRuntime partition, long offset, LogReadSizeLimit limit, long end, SegmentReadCache.Loan memory)
                throws IOException {
            return partition.log().readCommitted(offset, limit, end, memory);
        }
    };

    /**
     * Reads whole batches from an offset, with the contract of {@link PartitionLog#read(long, LogReadSizeLimit, long,
     * SegmentReadCache.Loan)}.
     */
    LogReadResult read(
            ReplicaRuntime partition,
            long offset,
            LogReadSizeLimit limit,
            long endOffsetExclusive,
            SegmentReadCache.Loan memory)
            throws IOException;

    /**
     * Reads whole batches together with their aborted transactions, with the contract of
     * {@link PartitionLog#readCommitted}.
     */
    ReadCommittedResult readCommitted(
            ReplicaRuntime partition,
            long offset,
            LogReadSizeLimit limit,
            long endOffsetExclusive,
            SegmentReadCache.Loan memory)
            throws IOException;

    /**
     * Returns this source for a reader that may need only the record at its offset, whatever its limit is. A slow
     * source then returns little until the reader continues in order, and may return a part of a batch as a batch.
     */
    default FetchBatchSource scattered() {
        return this;
    }

    /** The part of this source that is on the broker's own disk. */
    default FetchBatchSource local() {
        return LOCAL;
    }

    /**
     * Prepares an offset for reading. Returns empty if it can be read now, and otherwise a future that completes, on
     * any thread, once it can. The preparation must continue if the fetch ends, because a client whose request has
     * timed out will retry.
     *
     * @param bytesMax the limit of the read that will follow
     */
    default Optional<CompletableFuture<Void>> prepare(ReplicaRuntime partition, long offset, int bytesMax) {
        return Optional.empty();
    }

    /**
     * Returns true if {@link #prepare} failed because the records are missing or damaged, so that waiting will not
     * help.
     */
    default boolean isLoss(Throwable failure) {
        return false;
    }

    /** Reports that a reader will not continue at this offset, so that data prepared for it may be released. */
    default void leave(ReplicaRuntime partition, long offset) {}
}
