package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Map;

/** Stores the checkpoints of a log directory's logs. Used by the thread that uses the directory. */
public final class DirectoryCheckpoints {
    private final FileStore store;
    private final LogInventory inventory;

    DirectoryCheckpoints(FileStore store, LogInventory inventory) {
        this.store = store;
        this.inventory = inventory;
    }

    /** Takes a log's checkpoint, which the next write of the inventory makes durable. */
    public void put(TopicPartition name, ReplicaCheckpoint checkpoint) throws IOException {
        InventoryEntry log = inventory
                .find(LogFolder.inUse(name))
                .orElseThrow(() -> new IllegalStateException(name + " has a checkpoint, but is no log of " + store));
        inventory.put(log.with(InventoryEntry.Offsets.of(checkpoint)));
    }

    /**
     * Writes the checkpoints of these logs, and all other changes of the inventory, durably. Afterwards each log is to
     * be told ({@link PartitionLog#recorded}).
     */
    public void write(Map<TopicPartition, ReplicaCheckpoint> checkpoints) throws IOException {
        for (Map.Entry<TopicPartition, ReplicaCheckpoint> each : checkpoints.entrySet()) {
            put(each.getKey(), each.getValue());
        }
        inventory.write();
        inventory.writeViewIfDue();
    }

    /** Returns a log's last checkpointed high watermark, but no offset beyond a later truncation. Returns 0 if there is none. */
    public long highWatermark(TopicPartition name) throws IOException {
        long checkpointed = inventory
                .find(LogFolder.inUse(name))
                .map(log -> log.offsets().highWatermark())
                .orElse(0L);
        return Math.min(
                checkpointed,
                new LogFolderFiles(store, name.toString()).readTruncationPoint().orElse(checkpointed));
    }

    /** Adds these log starts to the checkpoint of a folder that keeps logs for an import, durably. */
    public void writeLogStartsIn(String folder, Map<TopicPartition, Long> starts) throws IOException {
        CheckpointsByName.addLogStarts(store, folder, starts);
    }
}
