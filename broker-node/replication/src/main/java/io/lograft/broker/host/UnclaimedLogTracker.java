package io.lograft.broker.host;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Deletion;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the unclaimed logs of one log directory until their delay ends. A log is unclaimed if the metadata lacks it, but
 * the broker has not seen the record that removes it. The metadata may be old or wrong then.
 *
 * <p>Owned by: the storage thread, except for methods marked "any thread".
 */
final class UnclaimedLogTracker {
    private static final Logger LOG = LoggerFactory.getLogger(UnclaimedLogTracker.class);

    private final LogDirectory directory;
    private final Executor storage;
    private final DeletedLogPurger purger;
    private final ReplicaDependencies dependencies;
    private final Set<LogFolder> folders = new ConcurrentSkipListSet<>(Comparator.comparing(LogFolder::name));

    /** {@code storage} runs a task on the storage thread, unless the directory is closed. */
    UnclaimedLogTracker(
            LogDirectory directory, Executor storage, DeletedLogPurger purger, ReplicaDependencies dependencies) {
        this.directory = directory;
        this.storage = storage;
        this.purger = purger;
        this.dependencies = dependencies;
    }

    /** Returns true if such logs are kept. Version 0.6.0 would never delete them. */
    static boolean appliesIn(ClusterImage image) {
        return image.supports(Feature.UNCLAIMED_LOGS) || !image.deletionGate().allows(Deletion.UNUSED_LOGS);
    }

    /** Finds the logs that earlier processes have set aside. */
    void find() throws IOException {
        folders.addAll(directory.setAsideLogs().unclaimed());
    }

    /** Sets a closed log aside, if it exists. */
    void add(TopicPartition name, PartitionId id, long wallMs) throws IOException {
        add(LogFolder.inUse(name), id, wallMs);
    }

    /** Sets these complete copies of moves aside, which may be all that is left of their replicas. Any thread. */
    void addCopies(Predicate<PartitionId> isUnclaimed, long wallMs) {
        storage.execute(() -> {
            try {
                for (InventoryEntry copy : directory.logs(LogFolder.State.COPY)) {
                    if (copy.id().filter(isUnclaimed).isPresent()) {
                        add(copy.folder(), copy.id().orElseThrow(), wallMs);
                    }
                }
            } catch (IOException failed) {
                if (DiskFault.of(failed) == DiskFault.SHORTAGE) {
                    LOG.warn(
                            "{} keeps unclaimed copies of replicas for now: {}", directory, DiskFault.describe(failed));
                } else {
                    dependencies.failures().failed("copies of replicas", failed);
                }
            }
        });
    }

    /** Any thread. */
    int count() {
        return folders.size();
    }

    /** Sets the log in this folder aside, if it exists. */
    void add(LogFolder log, PartitionId id, long wallMs) throws IOException {
        Optional<LogFolder> folder = directory.setAsideLogs().addUnclaimed(log, id.topic(), wallMs);
        if (folder.isPresent()) {
            folders.add(folder.get());
            LOG.warn(
                    "{}: the metadata does not list this log, and this broker has not seen its removal. It is kept in"
                            + " {}/{} for log.unclaimed.retention.ms. If it was deleted or moved on purpose, you may delete it sooner",
                    log.partition(),
                    directory,
                    folder.get().name());
        }
    }

    /**
     * Takes back the logs of the partitions that a restore of the metadata has brought back, so that they count in its
     * elections. Returns their entries. A log stays where it is if the directory has another of its partition or name.
     */
    List<InventoryEntry> reclaim(ClusterImage image, Set<PartitionId> inUse) throws IOException {
        List<InventoryEntry> reclaimed = new ArrayList<>();
        for (LogFolder folder : folders.stream()
                .sorted(Comparator.comparingLong(LogFolder::number).reversed())
                .toList()) {
            PartitionId id = folder.id().orElseThrow();
            boolean isBack = image.hostedPartition(id)
                    .filter(partition -> MetadataBackupRestorer.awaitsResume(image, partition))
                    .isPresent();
            if (isBack && !inUse.contains(id) && directory.store().exists(folder.name())) {
                TopicPartition name = new TopicPartition(
                        image.hostedTopic(id.topic()).orElseThrow().name(), id.partition());
                if (directory.find(name).isEmpty()) {
                    reclaimed.add(directory.reclaim(folder, name));
                    folders.remove(folder);
                    LOG.info(
                            "{}: the restored metadata lists the unclaimed log {}, so it is used again",
                            name,
                            folder.name());
                }
            }
        }
        return reclaimed;
    }

    /**
     * Deletes the logs that have been unclaimed since this time or longer. If a log's partition exists, its other
     * replicas may need it for a repair, so it is reviewed like a removed one first. Any thread.
     */
    void deleteUpTo(long wallMs, ClusterImage image) {
        delete(
                folder -> TimeUnit.SECONDS.toMillis(folder.number() + 1) <= wallMs,
                id -> image.hostedPartition(id).isPresent());
    }

    /** Deletes the logs of a topic whose removal the broker has seen. Any thread. */
    void deleteOf(TopicId topic) {
        delete(folder -> folder.topic().equals(Optional.of(topic)), id -> false);
    }

    private void delete(Predicate<LogFolder> isDue, Predicate<PartitionId> needsReview) {
        storage.execute(
                () -> folders.stream().filter(isDue).toList().forEach(folder -> deleteNow(folder, needsReview)));
    }

    private void deleteNow(LogFolder folder, Predicate<PartitionId> needsReview) {
        try {
            if (needsReview.test(folder.id().orElseThrow())) {
                directory.setAsideLogs().markRemoved(folder);
                dependencies.failures().logSetAside();
            } else if (directory.store().exists(folder.name())) {
                directory.setAsideLogs().delete(folder);
                purger.begin();
                LOG.info("{} deletes the unclaimed log {}", directory, folder.name());
            }
            folders.remove(folder);
        } catch (IOException failed) {
            if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
                dependencies.failures().failed("an unclaimed log", failed);
            } else {
                LOG.warn("{} cannot delete {} yet: {}", directory, folder.name(), DiskFault.describe(failed));
            }
        }
    }
}
