package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.store.FailureTrackingObjectStore;
import java.util.Optional;

/**
 * The delay and last failure of a partition's uploads to remote storage, for operators.
 *
 * @param overdueMs for how long an upload has been due
 * @param lastFailure the last upload failure in this leader epoch
 */
public record RemoteUploadStatus(long overdueMs, Optional<FailureTrackingObjectStore.Incident> lastFailure) {
    public static final RemoteUploadStatus IDLE = new RemoteUploadStatus(0, Optional.empty());
}
