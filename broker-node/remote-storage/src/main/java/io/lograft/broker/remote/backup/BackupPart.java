package io.lograft.broker.remote.backup;

import java.util.concurrent.CompletableFuture;

/** What a restore point needs beside records and positions: the metadata, or the schemas. Owned by: the backups' loop. */
public interface BackupPart {
    /** Completes once the store has every change that was acknowledged before the call. */
    CompletableFuture<Void> save();

    /** The next backup is written even if nothing has changed. */
    void forget();
}
