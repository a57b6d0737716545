package io.lograft.broker.log.directory;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.model.TopicPartition;
import java.io.IOException;

/**
 * Opens the logs of one log directory, with the recovery that each needs. Several threads may open different logs at once. An
 * open log is owned by its partition's event loop.
 */
public final class LogOpener {
    private final FileStore store;
    private final LogInventory inventory;
    private final DirectoryJournals journals;
    private final WriteBufferPool writeBuffers;
    private final ArrivedLogs arrived;
    private final boolean wasStoppedCleanly;

    LogOpener(
            FileStore store,
            LogInventory inventory,
            DirectoryJournals journals,
            WriteBufferPool writeBuffers,
            ArrivedLogs arrived,
            boolean wasStoppedCleanly) {
        this.store = store;
        this.inventory = inventory;
        this.journals = journals;
        this.writeBuffers = writeBuffers;
        this.arrived = arrived;
        this.wasStoppedCleanly = wasStoppedCleanly;
    }

    /**
     * Opens a partition's log; replays the journal and recovers it where the last stop was not clean.
     *
     * @throws CorruptLogException if the replica is lost
     */
    public PartitionLog openPartition(TopicPartition name, LogConfig config, long nowMs) throws IOException {
        return openLog(LogFolder.inUse(name), config, nowMs);
    }

    /** Opens a log that this process has closed without a flush, as after a crash. */
    public PartitionLog openAbandoned(TopicPartition name, LogConfig config, long nowMs) throws IOException {
        writeBuffers.requireNoLoss();
        return openLog(LogFolder.inUse(name), false, config, nowMs);
    }

    /** Opens the log or the copy in this folder, like {@link #openPartition}. */
    public PartitionLog openLog(LogFolder folder, LogConfig config, long nowMs) throws IOException {
        return openLog(folder, wasStoppedCleanly && !arrived.needsRecovery(folder), config, nowMs);
    }

    private PartitionLog openLog(LogFolder folder, boolean wasClosedCleanly, LogConfig config, long nowMs)
            throws IOException {
        InventoryEntry log = inventory.refresh(folder);
        LogFolderFiles files = new LogFolderFiles(store, folder.name());
        if (log.topic().isPresent() && files.restoreMetadata(log.topic().get())) {
            inventory.warn(
                    folder.name() + "/partition.metadata is missing or damaged, and is restored from the inventory");
        }
        if (files.readTopic().isEmpty()) {
            throw new CorruptLogException(folder.name(), 0, 0, "partition.metadata does not identify its topic");
        }
        PartitionLog opened = recovery(log, wasClosedCleanly).open(folder.partition(), config, nowMs);
        try {
            if (writeBuffers.wasInUseAtStart()) {
                opened.freeFormerReservations(log.offsets().recoveryPoint());
            }
            return opened;
        } catch (IOException failed) {
            opened.abandon();
            throw failed;
        }
    }

    /** Opens a reclaimed log as after a crash, because it was set aside without a flush. */
    public PartitionLog openReclaimed(InventoryEntry log, LogConfig config, long nowMs) throws IOException {
        writeBuffers.requireNoLoss();
        return recovery(log, false).open(log.folder().partition(), config, nowMs);
    }

    LogRecovery recovery(InventoryEntry log, boolean wasClosedCleanly) {
        InventoryEntry.Offsets offsets = log.offsets();
        return new LogRecovery(
                store,
                log.folder().name(),
                journals,
                new LogCheckpoints(
                        wasClosedCleanly, offsets.recoveryPoint(), offsets.highWatermark(), offsets.logStartOffset()));
    }
}
