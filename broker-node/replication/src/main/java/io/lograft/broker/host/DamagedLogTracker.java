package io.lograft.broker.host;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the logs that one log directory has set aside ({@link SetAsideLogs}) until the {@link SetAsideLogCleaner}
 * finds them unneeded. It deletes such a log on request, but preserves a damaged one after an unclean election.
 *
 * <p>It caches which partitions have a damaged log, so that a call about any other partition needs no disk access.
 */
final class DamagedLogTracker {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedLogTracker.class);

    private final LogDirectory directory;
    private final Executor storage;
    private final DeletedLogPurger purger;
    private final ReplicaDependencies dependencies;
    private final SetAsideLogs logs;
    /** The partitions that may have a damaged log set aside here. */
    private final Set<PartitionId> partitions = ConcurrentHashMap.newKeySet();

    /** The logs that are set aside, by folder. Changed by the storage thread. */
    private final Map<LogFolder, PartitionId> folders =
            new ConcurrentSkipListMap<>(Comparator.comparing(LogFolder::name));
    /**
     * The partitions whose logs could not be preserved elsewhere, and must not be deleted. Owned by the storage thread.
     */
    private final Set<PartitionId> spared = new HashSet<>();

    /** {@code storage} runs a task on the storage thread, unless the directory is closed. */
    DamagedLogTracker(
            LogDirectory directory, Executor storage, DeletedLogPurger purger, ReplicaDependencies dependencies) {
        this.directory = directory;
        this.storage = storage;
        this.purger = purger;
        this.dependencies = dependencies;
        logs = directory.setAsideLogs();
    }

    /** Finds the logs that earlier processes have set aside. Runs on the storage thread. */
    void find() throws IOException {
        logs.awaitingReview().forEach(folder -> folders.put(folder, folder.id().orElseThrow()));
        partitions.addAll(folders.values());
    }

    /** Finds the logs that running replicas have set aside, and then runs a task on the storage thread. Any thread. */
    void findAgain(Runnable found) {
        storage.execute(() -> {
            try {
                find();
                found.run();
            } catch (IOException failed) {
                report(failed);
            }
        });
    }

    /** Returns the partition of each log that is set aside, by folder. Any thread. */
    Map<LogFolder, PartitionId> folders() {
        return Collections.unmodifiableMap(folders);
    }

    /**
     * Registers a partition before {@link #add} is queued, so that a {@link #drop} in between is not lost. Any thread.
     */
    void expect(PartitionId id) {
        partitions.add(id);
    }

    /** Sets a closed log aside, if it exists. On the storage thread. */
    void add(TopicPartition name, PartitionId id, LogFolder.State reason) throws IOException {
        Optional<LogFolder> folder = logs.add(name, id.topic(), reason);
        if (folder.isPresent()) {
            folders.put(folder.get(), id);
            partitions.add(id);
            if (reason == LogFolder.State.DAMAGED) {
                LOG.warn("{}: the damaged files are set aside in {} until this replica is in sync", name, directory);
            }
        }
    }

    /**
     * Preserves a partition's damaged logs after an unclean election, because the new leader may lack their records.
     * Any thread.
     */
    void keepAfterUncleanElection(DesiredReplicaState spec) {
        if (partitions.contains(spec.id())) {
            storage.execute(() -> keepNow(spec));
        }
    }

    private void keepNow(DesiredReplicaState spec) {
        try {
            for (LogFolder kept : logs.keepDamaged(
                    spec.name(), spec.id().topic(), spec.configuration().lastUncleanEpoch())) {
                LOG.warn(
                        "{}: an unclean election has given up this damaged copy; it is kept in {}/{} until you delete it",
                        spec.name(),
                        directory,
                        kept.name());
            }
            folders.keySet().retainAll(logs.awaitingReview());
        } catch (IOException failed) {
            spared.add(spec.id());
            report(failed);
        }
    }

    /** Passes one of {@link #folders} on, because the metadata lacks its partition. Any thread. */
    void markUnclaimed(LogFolder folder, UnclaimedLogTracker unclaimed, long wallMs) {
        storage.execute(() -> {
            try {
                Optional<PartitionId> id = forget(folder);
                if (id.isPresent()) {
                    unclaimed.add(folder, id.get(), wallMs);
                }
            } catch (IOException failed) {
                report(failed);
            }
        });
    }

    /** Deletes all logs of one topic. Any thread. */
    void drop(TopicId topic) {
        partitions.stream()
                .filter(id -> id.topic().equals(topic))
                .sorted()
                .toList()
                .forEach(this::drop);
    }

    /** Deletes all logs of one partition. Any thread. */
    void drop(PartitionId id) {
        if (partitions.remove(id)) {
            storage.execute(() -> folders.forEach((folder, owner) -> {
                if (owner.equals(id)) {
                    dropNow(folder);
                }
            }));
        }
    }

    /** Deletes one of {@link #folders}. Any thread. */
    void dropFolder(LogFolder folder) {
        storage.execute(() -> dropNow(folder));
    }

    /** Stops tracking a log, and returns its partition unless the log is gone or must be spared. */
    private Optional<PartitionId> forget(LogFolder folder) {
        Optional<PartitionId> id = Optional.ofNullable(folders.remove(folder)).filter(known -> !spared.contains(known));
        id.filter(known -> !folders.containsValue(known)).ifPresent(partitions::remove);
        return id;
    }

    private void dropNow(LogFolder folder) {
        if (forget(folder).isEmpty()) {
            return;
        }
        try {
            logs.delete(folder);
            purger.begin();
            LOG.info("{} deletes {}, which no replica needs", directory, folder.name());
        } catch (IOException failed) {
            report(failed);
        }
    }

    private void report(IOException failed) {
        if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
            dependencies.failures().failed("a damaged log", failed);
        } else {
            LOG.warn("{} keeps a damaged log until the next start: {}", directory, DiskFault.describe(failed));
        }
    }
}
