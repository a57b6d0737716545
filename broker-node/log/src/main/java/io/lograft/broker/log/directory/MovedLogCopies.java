package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Optional;

/**
 * Keeps the complete copies that moves between log directories have made here, until each replaces its log or is deleted. Used
 * by the thread that uses the directory.
 */
public final class MovedLogCopies {
    private final FileStore store;
    private final LogInventory inventory;
    private final LogFolders folders;

    MovedLogCopies(FileStore store, LogInventory inventory, LogFolders folders) {
        this.store = store;
        this.inventory = inventory;
        this.folders = folders;
    }

    /** Lists a move's complete copy with its checkpoint, durably. An earlier copy under a former name is deleted. */
    public void add(TopicPartition name, TopicId topicId, ReplicaCheckpoint checkpoint) throws IOException {
        InventoryEntry copy = new InventoryEntry(
                LogFolder.ofCopy(name, topicId), Optional.of(topicId), InventoryEntry.Offsets.of(checkpoint));
        inventory.put(copy);
        for (InventoryEntry other : inventory.entries(LogFolder.State.COPY)) {
            if (other.id().equals(copy.id()) && !other.equals(copy)) {
                folders.delete(other.folder(), topicId);
            }
        }
        inventory.write();
    }

    /** Returns the partition's complete copy, if a move has left one. */
    public Optional<InventoryEntry> find(PartitionId id) throws IOException {
        for (InventoryEntry copy : inventory.entries(LogFolder.State.COPY)) {
            if (copy.id().equals(Optional.of(id)) && store.exists(copy.folder().name())) {
                return Optional.of(copy);
            }
        }
        return Optional.empty();
    }

    /** Makes a copy the log with this free name, durably. Its topic may have been renamed since the move. */
    public void promote(InventoryEntry copy, TopicPartition name) throws IOException {
        inventory.rename(copy, LogFolder.inUse(name));
    }

    /** Removes a copy like {@link LogFolders#deletePartition}. */
    public void delete(InventoryEntry copy) throws IOException {
        folders.delete(copy.folder(), copy.topic().orElseThrow());
    }
}
