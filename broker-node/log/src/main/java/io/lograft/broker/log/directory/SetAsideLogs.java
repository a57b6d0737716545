package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps the logs of one log directory on which no replica will run again, but which may have records that the other
 * replicas lack. Their {@link LogFolder.State} says why. Used by the thread that uses the directory.
 */
public final class SetAsideLogs {

    private final FileStore store;
    private final LogInventory inventory;
    private final DirectoryJournals journals;

    SetAsideLogs(FileStore store, LogInventory inventory, DirectoryJournals journals) {
        this.store = store;
        this.inventory = inventory;
        this.journals = journals;
    }

    /**
     * Sets a closed or abandoned log aside, durably, and returns its new folder, or empty if it had none. The log is
     * unlisted last, because its recovery point may be the only proof of its damage. So {@link
     * LogDirectory#writeRemovals} must follow.
     */
    public Optional<LogFolder> add(TopicPartition name, TopicId topic, LogFolder.State reason) throws IOException {
        return add(LogFolder.inUse(name), folder -> LogFolder.setAside(store, folder, name, topic, reason));
    }

    /** Sets a log aside as unclaimed from this time on, like {@link #add}. It may be set aside already. */
    public Optional<LogFolder> addUnclaimed(LogFolder log, TopicId topic, long wallMs) throws IOException {
        long second = TimeUnit.MILLISECONDS.toSeconds(wallMs);
        return add(
                log,
                folder -> LogFolder.setAside(store, folder, log.partition(), topic, LogFolder.State.UNCLAIMED, second));
    }

    /** Passes an unclaimed log on to the review of removed logs. */
    public void markRemoved(LogFolder log) throws IOException {
        TopicId topic = log.topic().orElseThrow();
        add(log, folder -> LogFolder.setAside(store, folder, log.partition(), topic, LogFolder.State.REMOVED));
    }

    private interface Rename {
        LogFolder of(String folder) throws IOException;
    }

    private Optional<LogFolder> add(LogFolder folder, Rename rename) throws IOException {
        if (!store.exists(folder.name())) {
            inventory.remove(folder);
            return Optional.empty();
        }
        return Optional.of(move(inventory.refresh(folder), rename));
    }

    private LogFolder move(InventoryEntry log, Rename rename) throws IOException {
        journals.keepFor(log.folder().name());
        LogFolder renamed = rename.of(log.folder().name());
        inventory.remove(log.folder());
        inventory.put(log.movedTo(renamed));
        return renamed;
    }

    /** Returns the logs that the broker deletes after a delay. */
    public List<LogFolder> unclaimed() throws IOException {
        return LogFolder.list(store, LogFolder.State.UNCLAIMED::equals);
    }

    /** Returns the damaged and the removed logs, which the broker deletes once no replica needs them. */
    public List<LogFolder> awaitingReview() throws IOException {
        return list().stream()
                .map(InventoryEntry::folder)
                .filter(folder -> folder.state().awaitsReview())
                .toList();
    }

    /** Keeps a partition's damaged logs for good if they are older than an unclean election. Returns their new folders. */
    public List<LogFolder> keepDamaged(TopicPartition name, TopicId topic, int uncleanEpoch) throws IOException {
        List<LogFolder> kept = new ArrayList<>();
        for (InventoryEntry log : list()) {
            if (log.state() == LogFolder.State.DAMAGED
                    && log.folder().id().equals(Optional.of(new PartitionId(topic, name.partition())))
                    && new LogFolderFiles(store, log.folder().name()).readLastEpoch() < uncleanEpoch) {
                kept.add(move(log, folder -> LogFolder.setAside(store, folder, name, topic, LogFolder.State.KEPT)));
            }
        }
        return kept;
    }

    /** Passes a log to {@link DeferredDirectoryDeleter}. */
    public void delete(LogFolder folder) throws IOException {
        new DeferredDirectoryDeleter(store).markForDeletion(folder.name(), folder.name(), "");
        inventory.remove(folder);
    }

    /**
     * Returns the folders from which a repair may take a partition's batches: its logs that are set aside, and a lost or
     * idle one. A log of an unknown topic is none of them, because it may be from a former topic of that name.
     *
     * @param running the folders of running replicas
     */
    public List<String> repairSources(PartitionId id, Set<String> running) throws IOException {
        return Stream.concat(inventory.entries(LogFolder.State.IN_USE).stream(), list().stream())
                .filter(log -> log.id().equals(Optional.of(id)))
                .map(log -> log.folder().name())
                .filter(folder -> !running.contains(folder))
                .sorted()
                .toList();
    }

    /** Lists the folders again, because running replicas add such logs, and operators delete them. */
    private List<InventoryEntry> list() throws IOException {
        List<LogFolder> folders = LogFolder.list(store, LogFolder.State::isSetAside);
        Set<LogFolder> existing = Set.copyOf(folders);
        for (LogFolder.State state : LogFolder.State.values()) {
            for (InventoryEntry log : state.isSetAside() ? inventory.entries(state) : List.<InventoryEntry>of()) {
                if (!existing.contains(log.folder())) {
                    inventory.remove(log.folder());
                }
            }
        }
        List<InventoryEntry> logs = new ArrayList<>();
        for (LogFolder folder : folders) {
            Optional<InventoryEntry> known =
                    inventory.find(folder).filter(log -> log.topic().isPresent());
            logs.add(known.isPresent() ? known.get() : inventory.refresh(folder));
        }
        return logs;
    }
}
