package io.lograft.broker.service.offset;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds records by timestamp among those that are only in remote storage. No call blocks, and a failed future has a
 * message for the client. Thread-safe.
 */
public interface RemoteTimestampLookup {
    /** For a broker whose records are all local. */
    RemoteTimestampLookup NONE = new RemoteTimestampLookup() {
        @Override
        public CompletableFuture<Optional<OffsetAndTime>> firstFrom(ReplicaRuntime partition, long timestampMs) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public CompletableFuture<Optional<OffsetAndTime>> greatestFrom(ReplicaRuntime partition, long timestampMs) {
            return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public long estimateMs(ReplicaRuntime partition, long offset) {
            return OffsetLookupResult.NONE;
        }
    };

    /** The first record with this timestamp or a later one. */
    CompletableFuture<Optional<OffsetAndTime>> firstFrom(ReplicaRuntime partition, long timestampMs);

    /** The first record with the greatest timestamp, if that is this one or a later one. */
    CompletableFuture<Optional<OffsetAndTime>> greatestFrom(ReplicaRuntime partition, long timestampMs);

    /**
     * Estimates the timestamp of the record at an offset. Downloads no records, because every metrics scrape calls it.
     */
    long estimateMs(ReplicaRuntime partition, long offset);
}
