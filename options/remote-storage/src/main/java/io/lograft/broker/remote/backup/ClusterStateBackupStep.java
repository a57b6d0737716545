package io.lograft.broker.remote.backup;

import java.util.concurrent.CompletableFuture;

/**
 * Backs up one part of the cluster's state to remote storage: the metadata, or the schemas. These parts must be saved
 * before each restore point, which stores the positions of all groups and queues. Owned by: the backups' loop.
 */
public interface ClusterStateBackupStep {
    /** Completes once the store has every change that was acknowledged before the call. */
    CompletableFuture<Void> save();

    /** Forces the next backup to be written even if nothing has changed. */
    void invalidate();
}
