package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.store.WatchedStore;
import java.util.Optional;

/**
 * The delay and last failure of a partition's uploads to remote storage, for operators.
 *
 * @param overdueMs for how long an upload has been due
 * @param lastFailure in this leader epoch
 */
public record UploadState(long overdueMs, Optional<WatchedStore.Incident> lastFailure) {
    public static final UploadState IDLE = new UploadState(0, Optional.empty());
}
