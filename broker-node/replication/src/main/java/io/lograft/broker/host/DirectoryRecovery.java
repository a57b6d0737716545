package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.repair.SetAsideLogPolicy;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.broker.replica.runtime.JournalFlushBatcher;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Deletion;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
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
                            return found;
                        },
                        storage);
    }

    /** Adds the unclaimed logs that the metadata lists again to those found at startup, and returns their names. */
    CompletableFuture<List<TopicPartition>> reclaim(
            ReplicaAssignment place, ClusterImage image, RecoveredLogs found, LogConfig config) {
        return FileIoTask.supply(storage, () -> {
            storage.requireOpen();
            List<TopicPartition> names = new ArrayList<>();
            for (SetAsideLogs.Log log : listedAgain(place, image, found)) {
                TopicPartition name = new TopicPartition(
                        image.hostedTopic(log.id().topic()).orElseThrow().name(),
                        log.id().partition());
                if (directory.store().exists(log.folder().name()) && tryFree(name, image, found)) {
                    InventoryEntry entry = directory.setAsideLogs().takeBack(log.folder(), name);
                    LOG.info(
                            "{}: the metadata lists the unclaimed log {}, so it is used again",
                            name,
                            log.folder().name());
                    found.open(entry, () -> directory.opener().openReclaimed(entry, config, clock.wallMs()));
                    Optional.ofNullable(found.logs().get(log.id())).ifPresent(opened -> inactiveLogs.add(name, opened));
                    names.add(name);
                }
            }
            return names;
        });
    }

    /** The newest comes first, so it gets the name. */
    private List<SetAsideLogs.Log> listedAgain(ReplicaAssignment place, ClusterImage image, RecoveredLogs found)
            throws IOException {
        Set<PartitionId> missing = directory.inventory().missing().stream()
                .flatMap(log -> log.id().stream())
                .collect(Collectors.toSet());
        return directory.setAsideLogs().known().stream()
                .filter(log -> !found.logs().containsKey(log.id()))
                .filter(log -> SetAsideLogPolicy.isClaimedAgain(log, image)
                        || (SetAsideLogPolicy.isReliedOn(log, image, place) && !missing.contains(log.id())))
                .sorted(Comparator.comparingLong(log -> -log.folder().number()))
                .toList();
    }

    /**
     * Returns true if the name is free. A log that the metadata does not list becomes unclaimed for that, unless deletions
     * are paused: restored metadata may be the one that is wrong, and an import looks for the log under its name.
     */
    private boolean tryFree(TopicPartition name, ClusterImage image, RecoveredLogs found) throws IOException {
        Optional<PartitionId> unlisted = directory
                .folders()
                .find(name)
                .flatMap(InventoryEntry::id)
                .filter(id -> image.hostedPartition(id).isEmpty()
                        && image.deletionGate().allows(Deletion.UNUSED_LOGS));
        if (unlisted.isPresent()) {
            inactiveLogs.abandonIfOpen(name);
            found.logs().remove(unlisted.get());
            directory
                    .setAsideLogs()
                    .add(LogFolder.inUse(name), unlisted.get().topic(), LogFolder.State.UNCLAIMED, clock.wallMs())
                    .ifPresent(kept -> LOG.warn(
                            "{}: the metadata lists another log under this name; this one is kept in {}/{} for log.unclaimed.retention.ms",
                            name,
                            directory,
                            kept.name()));
            directory.folders().writeRemovals();
        }
        return directory.folders().find(name).isEmpty();
    }

    /** Throws while recovery may still change the folders of the directory. On the storage thread. */
    void requireRecovered() throws IOException {
        if (!isRecovered) {
            throw new IOException(directory + " is still being recovered");
        }
    }

    /** Deletes the journals of earlier processes in the background, unless a folder relies on them. See {@link UnconfirmedLogWatch}. */
    void deleteFormerJournalsSoon() {
        if (directory.journals().hasFormer()) {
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
