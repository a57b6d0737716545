package io.lograft.broker.log.directory;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Keeps the folders of a log directory's logs in step with its {@link LogInventory}, as logs are created, renamed or deleted.
 * Used by the thread that uses the directory, but several threads may create different logs at once.
 */
public final class LogFolders {
    /**
     * The outcome of {@link #deletePartitions}. A log that had no folder is in neither part.
     *
     * @param failures the logs whose folders still have their names
     */
    public record Deletions(List<TopicPartition> deleted, Map<TopicPartition, IOException> failures) {}

    private final FileStore store;
    private final LogInventory inventory;
    private final DirectoryJournals journals;

    LogFolders(FileStore store, LogInventory inventory, DirectoryJournals journals) {
        this.store = store;
        this.inventory = inventory;
        this.journals = journals;
    }

    /** Returns the log with this name, or empty if the name is free. A listed log counts even if its folder is gone. */
    public Optional<InventoryEntry> find(TopicPartition name) throws IOException {
        LogFolder folder = LogFolder.inUse(name);
        return store.exists(folder.name()) ? Optional.of(inventory.refresh(folder)) : inventory.find(folder);
    }

    /** Returns true if this log directory contains the folder of a log in use, whatever its contents. */
    public boolean hasPartitions() throws IOException {
        return !LogFolder.list(store, LogFolder.State.IN_USE::equals).isEmpty();
    }

    /**
     * Creates an empty log, at the cost of two fsyncs. The name must be free. Call {@link #requireListed} before the log
     * takes a record. Until then a power cut may take the whole log away, but never a part of it.
     */
    public PartitionLog createPartition(TopicPartition name, TopicId topicId, FlushMode mode, LogConfig config)
            throws IOException {
        Check.that(!store.exists(name.toString()), name + " exists in " + store);
        // The topic id keeps the name unique among logs with the same prefix that are created concurrently.
        String unfinished = DirectoryNameTruncator.of(
                name.topic(), "-" + name.partition() + "." + topicId + LogFolderFiles.UNFINISHED_SUFFIX);
        if (store.exists(unfinished)) {
            deleteTree(unfinished);
        }
        LogFolderFiles files = new LogFolderFiles(store, unfinished);
        files.createEmpty(topicId, mode, OptionalInt.of(name.partition()));
        if (inventory.mayListFormerLog(LogFolder.inUse(name))) {
            files.disownCheckpoints();
        }
        store.syncDirectory(unfinished);
        store.rename(unfinished, name.toString());
        inventory.put(
                new InventoryEntry(LogFolder.inUse(name), Optional.of(topicId), InventoryEntry.Offsets.OF_EMPTY_LOG));
        return LogRecovery.openCreated(store, name.toString(), name, config);
    }

    /**
     * Makes a new log's name durable, and then lists it durably, so that the loss of its folder is noticed. The same three
     * fsyncs serve all logs created so far.
     */
    public void requireListed(TopicPartition name) throws IOException {
        inventory.writeIfUnlisted(LogFolder.inUse(name));
    }

    /** Gives a closed log a free name, durably. */
    public void renamePartition(TopicPartition from, TopicPartition to) throws IOException {
        journals.keepFor(from.toString());
        inventory.rename(inventory.refresh(LogFolder.inUse(from)), LogFolder.inUse(to));
    }

    /** Records durably which logs have been unlisted or set aside, unless the disk is full. */
    public void writeRemovals() throws IOException {
        inventory.writeIfDue();
    }

    /**
     * Removes a closed or abandoned log durably, and returns false if it had no folder. Deleting its files may take long,
     * and is left to {@link DeferredDirectoryDeleter}.
     */
    public boolean deletePartition(TopicPartition name, TopicId topicId) throws IOException {
        return delete(LogFolder.inUse(name), topicId);
    }

    boolean delete(LogFolder folder, TopicId topicId) throws IOException {
        inventory.remove(folder);
        inventory.writeIfDue();
        boolean isMarked = markForDeletion(folder, topicId);
        if (isMarked) {
            store.syncDirectory("");
        }
        return isMarked;
    }

    /**
     * Removes logs like {@link #deletePartition}, with three fsyncs for all of them.
     *
     * @throws IOException if a shared step fails. No log counts as removed then, and the call can be repeated
     */
    public Deletions deletePartitions(Map<TopicPartition, TopicId> logs) throws IOException {
        for (TopicPartition name : logs.keySet()) {
            inventory.remove(LogFolder.inUse(name));
        }
        inventory.writeIfDue();
        List<TopicPartition> deleted = new ArrayList<>();
        Map<TopicPartition, IOException> failures = new HashMap<>();
        for (Map.Entry<TopicPartition, TopicId> log : logs.entrySet()) {
            try {
                if (markForDeletion(LogFolder.inUse(log.getKey()), log.getValue())) {
                    deleted.add(log.getKey());
                }
            } catch (IOException failed) {
                failures.put(log.getKey(), failed);
            }
        }
        // Also without a rename, because this may repeat a call whose fsync has failed.
        store.syncDirectory("");
        return new Deletions(deleted, failures);
    }

    private boolean markForDeletion(LogFolder folder, TopicId topicId) throws IOException {
        if (!store.exists(folder.name())) {
            return false;
        }
        TopicPartition name = folder.partition();
        new DeferredDirectoryDeleter(store)
                .markWithoutSync(folder.name(), name.topic(), "-" + name.partition() + "." + topicId);
        return true;
    }

    /**
     * Forgets these of the {@linkplain LogInventory#missing missing logs}, once the cluster knows of their loss and no longer waits for them. Until
     * then a log may return, and needs its checkpoints, its journal and a recovery.
     */
    public void forgetMissingLogs(Predicate<InventoryEntry> isGivenUp) throws IOException {
        inventory.forgetMissing(isGivenUp);
        inventory.writeIfDue();
    }

    /** Deletes the folders that a crash has left before they were complete. */
    void deleteUnfinished() throws IOException {
        for (String name : store.list("")) {
            if (name.endsWith(LogFolderFiles.UNFINISHED_SUFFIX) && store.isDirectory(name)) {
                deleteTree(name);
            }
        }
    }

    private void deleteTree(String directory) throws IOException {
        for (String name : store.list(directory)) {
            store.delete(directory + "/" + name);
        }
        store.delete(directory);
    }
}
