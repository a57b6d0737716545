package io.lograft.broker.remote.backup;

import java.util.concurrent.CompletableFuture;

/**
 * A part of the cluster's state that must be backed up before a restore point, besides records and offsets: the
 * metadata, or the schemas. Owned by: the backups' loop.
 */
public interface BackupPart {
    /** Completes once the store has every change that was acknowledged before the call. */
    CompletableFuture<Void> save();

    /** Forces the next backup to be written even if nothing has changed. */
    void invalidate();
}
