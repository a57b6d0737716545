package io.lograft.broker.service;

import io.lograft.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until this broker has applied all metadata that was committed before the call. This is used to confirm
 * leadership. A local replica may lag behind the broker's metadata, so after the wait its leadership is confirmed only
 * if its leader epoch equals {@link PartitionLeaderLookup#leaderEpoch}. Thread-safe.
 */
public interface FreshMetadataBarrier {

    /** Completes normally once the metadata are fresh; fails where the controller cannot be reached in time. */
    CompletableFuture<Void> pass();

    /** Completes once the metadata is current for at least this partition's leadership. */
    default CompletableFuture<Void> pass(PartitionId partition) {
        return pass();
    }
}
