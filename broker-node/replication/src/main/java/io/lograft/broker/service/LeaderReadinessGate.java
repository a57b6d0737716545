package io.lograft.broker.service;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Delays a request while this broker is about to become the leader of one of its partitions. Thread-safe. */
public interface LeaderReadinessGate {
    /** For requests that never wait. */
    LeaderReadinessGate NONE = partitions -> CompletableFuture.completedFuture(null);

    /**
     * Returns a future that completes normally within a few seconds, on any thread. It is already complete if there is
     * nothing to wait for.
     *
     * @param partitions called again after a metadata refresh, because a topic name may resolve to an id by then
     */
    CompletableFuture<Void> whenReady(Supplier<List<PartitionId>> partitions);
}
