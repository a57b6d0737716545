package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.broker.replica.runtime.JournalFlushBatcher;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes over what earlier processes have left in one log directory. The methods may be called by any thread. */
final class DirectoryRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRecovery.class);

    private final LogDirectory directory;
    private final DirectoryStorageThread storage;
    private final Executor recoveryThreads;
    private final InactiveLogs inactiveLogs;
    private final DeletedLogPurger purger;
    private final ReplicaDependencies.StorageFailures failures;
    private final Clock clock;

    /** Owned by: storage thread. */
    private boolean isRecovered;

    DirectoryRecovery(
            LogDirectory directory,
            DirectoryStorageThread storage,
            Executor recoveryThreads,
            InactiveLogs inactiveLogs,
            DeletedLogPurger purger,
            ReplicaDependencies.StorageFailures failures,
            Clock clock) {
        this.directory = directory;
        this.storage = storage;
        this.recoveryThreads = recoveryThreads;
        this.inactiveLogs = inactiveLogs;
        this.purger = purger;
        this.failures = failures;
        this.clock = clock;
    }

    /** Opens and recovers every log of the directory, after it has begun the journal of this process. */
    CompletableFuture<RecoveredLogs> recover(LogConfig config, JournalFlushBatcher journal) {
        return FileIoTask.supply(storage, () -> {
                    directory.beginWriting();
                    journal.begin(directory);
                    new FutureReplicas(directory.store()).markUnfinishedForDeletion();
                    directory.setAsideLogs().find();
                    return RecoveredLogs.recover(
                            directory,
                            config,
                            clock,
                            new ParallelLogTaskRunner.Round("opened", directory.toString(), recoveryThreads));
                })
                .thenCompose(Function.identity())
                .thenApplyAsync(
                        found -> {
                            found.logs().values().forEach(log -> inactiveLogs.add(log.name(), log));
                            isRecovered = true;
                            inactiveLogs.logWarnings();
                            // A former process may have left deleted logs.
                            purger.begin();
                            deleteFormerJournalsSoon();
                            return found;
                        },
                        storage);
    }

    /** Adds the unclaimed logs that the metadata lists again to those found at startup, and returns their names. */
    CompletableFuture<List<TopicPartition>> reclaim(
            ReplicaAssignment place, ClusterImage image, RecoveredLogs found, LogConfig config) {
        return FileIoTask.supply(storage, () -> {
            storage.requireOpen();
            List<InventoryEntry> logs = SetAsideLogKeeper.reclaim(
                    directory, place, image, found.logs().keySet());
            for (InventoryEntry log : logs) {
                found.open(log, () -> directory.openReclaimed(log, config, clock.wallMs()));
                log.id().map(found.logs()::get).ifPresent(opened -> inactiveLogs.add(opened.name(), opened));
            }
            return logs.stream().map(log -> log.folder().partition()).toList();
        });
    }

    /** Throws while recovery may still change the folders of the directory. On the storage thread. */
    void requireRecovered() throws IOException {
        if (!isRecovered) {
            throw new IOException(directory + " is still being recovered");
        }
    }

    /** Deletes the journals of earlier processes in the background, unless a log still needs them. */
    void deleteFormerJournalsSoon() {
        if (directory.hasFormerJournals()) {
            storage.unlessClosed(() -> recoveryThreads.execute(this::deleteFormerJournals));
        }
    }

    private void deleteFormerJournals() {
        try {
            directory.deleteFormerJournals();
        } catch (IOException failed) {
            if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
                failures.failed("the journal", failed);
            } else {
                LOG.warn("{} keeps its former journal until the next start: {}", directory, DiskFault.describe(failed));
            }
        }
    }
}
