package io.lograft.broker.app.extension;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import java.util.concurrent.Executor;

/** What backups and restores of a cluster need of its schema registry. */
public interface SchemaBackups {
    /** Creates the task that saves the registry. Its reads block a thread of {@code reader}. */
    SchemaBackupWriter<?> writer(BackupContext context, Executor reader);

    /** Stores the saved schemas, and lets the ids jump. Blocks, and throws {@link RequestFailedException}. */
    void restore(SchemaRegistryBackupFile saved, int jumpCount, long wallMs);
}
