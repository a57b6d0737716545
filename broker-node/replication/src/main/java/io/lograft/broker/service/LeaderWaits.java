package io.lograft.broker.service;

import io.lograft.model.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Holds a request back while this broker is about to lead a partition that it names. Safe for use by several threads. */
public interface LeaderWaits {
    /** For requests that never wait. */
    LeaderWaits NONE = partitions -> CompletableFuture.completedFuture(null);

    /**
     * Completes within a few seconds, on any thread, and never exceptionally. It is complete already if there is nothing
     * to wait for.
     *
     * @param partitions asked again after this broker's metadata were refreshed, as a name may have an id by then
     */
    CompletableFuture<Void> before(Supplier<List<PartitionId>> partitions);
}
