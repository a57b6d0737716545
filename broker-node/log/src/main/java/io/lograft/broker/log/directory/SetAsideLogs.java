package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renames and lists the logs of one log directory on which no replica runs, but which may have records that the other
 * replicas lack. Their {@link LogFolder.State} says why. Used by the thread that uses the directory, except for {@link
 * #known}.
 */
public final class SetAsideLogs {
    /**
     * A log that is set aside.
     *
     * @param lastEpoch the last leader epoch in its history, or -1 if it has none that can be read
     */
    public record Log(LogFolder folder, int lastEpoch) {
        public PartitionId id() {
            return folder.id().orElseThrow();
        }
    }

    private final FileStore store;
    private final LogInventory inventory;
    private final DirectoryJournals journals;
    private final Map<String, Log> known = new ConcurrentSkipListMap<>();

    SetAsideLogs(FileStore store, LogInventory inventory, DirectoryJournals journals) {
        this.store = store;
        this.inventory = inventory;
        this.journals = journals;
    }

    /** Returns the logs as of the last {@link #find}, with the changes through this class. Any thread. */
    public List<Log> known() {
        return List.copyOf(known.values());
    }

    /** Lists the folders again, because running replicas add such logs, and operators delete them. */
    public List<Log> find() throws IOException {
        List<LogFolder> folders = list().stream().map(InventoryEntry::folder).toList();
        known.keySet().retainAll(folders.stream().map(LogFolder::name).collect(Collectors.toSet()));
        for (LogFolder folder : folders) {
            if (!known.containsKey(folder.name())) {
                note(folder);
            }
        }
        return known();
    }

    private void note(LogFolder folder) throws IOException {
        known.put(folder.name(), new Log(folder, readLastEpoch(folder)));
    }

    private int readLastEpoch(LogFolder folder) throws IOException {
        try {
            return new LogFolderFiles(store, folder.name()).readLastEpoch();
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            return -1;
        }
    }

    /**
     * Sets a closed or abandoned log aside for this reason, durably, and returns its new folder, or empty if it had none.
     * It may be set aside already. A log in use is unlisted last, because its recovery point may be the only proof of its
     * damage. So {@link LogFolders#writeRemovals} must follow.
     */
    public Optional<LogFolder> add(LogFolder folder, TopicId topic, LogFolder.State reason, long wallMs)
            throws IOException {
        if (!store.exists(folder.name())) {
            forget(folder);
            return Optional.empty();
        }
        InventoryEntry log = inventory.refresh(folder);
        journals.keepFor(folder.name());
        LogFolder renamed = reason == LogFolder.State.UNCLAIMED
                ? LogFolder.setAside(
                        store,
                        folder.name(),
                        folder.partition(),
                        topic,
                        reason,
                        TimeUnit.MILLISECONDS.toSeconds(wallMs))
                : LogFolder.setAside(store, folder.name(), folder.partition(), topic, reason);
        forget(folder);
        inventory.put(log.movedTo(renamed));
        note(renamed);
        return Optional.of(renamed);
    }

    /** Gives a log this free name, durably, so that a replica can run on it again. Returns its entry. */
    public InventoryEntry takeBack(LogFolder folder, TopicPartition name) throws IOException {
        journals.keepFor(folder.name());
        inventory.rename(inventory.refresh(folder), LogFolder.inUse(name));
        known.remove(folder.name());
        return inventory.refresh(LogFolder.inUse(name));
    }

    /** Passes a log to {@link DeferredDirectoryDeleter}, unless an operator has deleted it. */
    public void delete(LogFolder folder) throws IOException {
        if (store.exists(folder.name())) {
            new DeferredDirectoryDeleter(store).markForDeletion(folder.name(), folder.name(), "");
        }
        forget(folder);
    }

    private void forget(LogFolder folder) throws IOException {
        inventory.remove(folder);
        known.remove(folder.name());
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

    /** Lists the folders, and brings their entries in the inventory up to date. */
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
            Optional<InventoryEntry> listed =
                    inventory.find(folder).filter(log -> log.topic().isPresent());
            logs.add(listed.isPresent() ? listed.get() : inventory.refresh(folder));
        }
        return logs;
    }
}
