package io.lograft.broker.log.directory;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The files of one log directory: creates, opens and deletes its partition logs, and lists them in its {@link
 * LogInventory}. This process holds the directory's lock. An instance is used by one thread at a time, but several may
 * open or create different logs at once. Each open log is owned by its partition's event loop.
 *
 * <p>At startup, call {@link #open}, check {@link #identity} and {@link #lastStop}, and call {@link #beginWriting}.
 * Then call {@link #openPartition} for each of the {@link #logs}, and call {@link #lossesReported} once the cluster
 * no longer relies on records that may be lost here. For a clean shutdown, close each log cleanly, and call {@link
 * #writeCheckpoints} and {@link #closeCleanly}.
 *
 * <p>A process may crash again before it reports such a loss. So the evidence is kept until {@link #lossesReported}:
 * the old boot id after a machine crash, the marker of the write buffers, and the absence of the clean-shutdown marker. The entries of missing logs
 * stay until {@link #forgetMissingLogs}.
 */
public final class LogDirectory implements AutoCloseable {

    /** The ids of the directory and its owner, from {@code meta.properties}. */
    public record Identity(String clusterId, String directoryId, int brokerId, long brokerEpoch) {}

    /** Whether the last process stopped cleanly, and whether the machine has kept the page cache since. */
    public record LastStop(boolean isClean, boolean isSameBoot) {}

    /** Another process holds the directory. */
    public static final class InUseException extends IOException {
        private static final long serialVersionUID = 1;

        InUseException(String message) {
            super(message);
        }
    }

    /** An operator has renamed, copied or moved a folder, so that it would be taken for another log or a damaged one. */
    public static final class MisplacedFolderException extends IOException {
        private static final long serialVersionUID = 1;

        MisplacedFolderException(String message) {
            super(message);
        }
    }

    private static final String LOCK = ".lock";
    private static final String CLEAN = ".clean-shutdown";
    private static final String BOOT_ID = "boot-id";
    private static final String FAILED_BOOT_ID = "failed-boot-id";
    private static final String REPAIRED = "repaired-logs";

    private final FileStore store;
    private final Closeable lock;
    private final String bootId;
    /** Identifies the current page cache, which a reboot or a remount replaces. */
    private final String cacheId;

    private final LastStop lastStop;
    private final MetaPropertiesFile meta;
    private final LogInventory inventory;
    private final DirectoryJournals journals;
    private final WriteBufferPool writeBuffers;
    private final SetAsideLogs setAsideLogs;
    private final ArrivedLogs arrived;
    private final Set<TopicPartition> repaired = new TreeSet<>();

    private boolean hasFailed;
    private boolean isLossKnown;

    private LogDirectory(FileStore store, Closeable lock, String bootId, String mountId) throws IOException {
        this.store = store;
        this.lock = lock;
        this.bootId = bootId;
        this.cacheId = mountId.isEmpty() ? bootId : bootId + "/" + mountId;
        this.journals = new DirectoryJournals(store);
        if (!bootId.isEmpty() && bootId.equals(AtomicFileIo.readText(store, FAILED_BOOT_ID))) {
            throw new IOException(store + ": an fsync failed since the machine was started; it is not to be trusted"
                    + " before the next start of the machine (remove " + FAILED_BOOT_ID + " to override)");
        }
        this.writeBuffers = new WriteBufferPool(store);
        this.meta = new MetaPropertiesFile(store);
        String recorded = AtomicFileIo.readText(store, BOOT_ID);
        // Versions before 0.5.0 have recorded the boot alone.
        this.lastStop = new LastStop(
                store.exists(CLEAN), !bootId.isEmpty() && (recorded.equals(cacheId) || recorded.equals(bootId)));
        this.inventory = new LogInventory(store, meta);
        this.arrived = new ArrivedLogs(store, inventory, journals, lastStop.isClean());
        this.setAsideLogs = new SetAsideLogs(store, inventory, journals);
        AtomicFileIo.readText(store, REPAIRED)
                .lines()
                .forEach(line -> LogFolder.parse(line).map(LogFolder::partition).ifPresent(repaired::add));
    }

    /**
     * Locks and reads a log directory.
     *
     * @param bootId identity of this start of the machine, empty if unknown
     * @throws IOException if another process holds it, its last fsync failed under this boot id, or it cannot be read
     */
    public static LogDirectory open(FileStore store, String bootId) throws IOException {
        return open(store, bootId, "");
    }

    /**
     * Locks and reads a log directory, given also the id of the file system's mount. A new mount counts as a reboot.
     */
    public static LogDirectory open(FileStore store, String bootId, String mountId) throws IOException {
        Closeable lock = store.lock(LOCK)
                .orElseThrow(
                        () -> new InUseException(store + " is in use by another process, which holds its " + LOCK));
        try {
            return new LogDirectory(store, lock, bootId, mountId);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns true while a process holds the log directory's lock. */
    public static boolean isInUse(FileStore store) throws IOException {
        Optional<Closeable> lock = store.lock(LOCK);
        if (lock.isPresent()) {
            lock.get().close();
        }
        return lock.isEmpty();
    }

    /** Returns the identity, or empty if the directory has never been formatted. */
    public Optional<Identity> identity() {
        return meta.identity();
    }

    /** Records the identity durably: the first time, and when the broker's epoch is new. */
    public void recordIdentity(Identity newIdentity) throws IOException {
        meta.recordIdentity(newIdentity);
    }

    public LastStop lastStop() {
        return lastStop;
    }

    /** Returns the pool of the logs' write buffers. */
    public WriteBufferPool writeBuffers() {
        return writeBuffers;
    }

    /** Removes the mark of the clean stop, and converts an older directory, durably. Before this nothing may be written. */
    public void beginWriting() throws IOException {
        isLossKnown = identity().isEmpty() || lastStop.isClean() || lastStop.isSameBoot();
        if (isLossKnown) {
            AtomicFileIo.replaceText(store, BOOT_ID, cacheId);
        }
        store.delete(CLEAN);
        for (String name : store.list("")) {
            if (name.endsWith(LogFolderFiles.UNFINISHED_SUFFIX) && store.isDirectory(name)) {
                deleteTree(name);
            }
        }
        store.syncDirectory("");
        inventory.writeIfDue();
    }

    /**
     * Clears the evidence of records lost before the directory was opened. Must be called once the cluster no longer
     * relies on them.
     */
    public void lossesReported() throws IOException {
        writeBuffers.lossesReported();
        if (!repaired.isEmpty() && store.delete(REPAIRED)) {
            store.syncDirectory("");
        }
        if (!isLossKnown) {
            AtomicFileIo.replaceText(store, BOOT_ID, cacheId);
            isLossKnown = true;
        }
    }

    /**
     * Forgets these of the {@link #missingLogs}, once the cluster knows of their loss and no longer waits for them. Until
     * then a log may return, and needs its checkpoints, its journal and a recovery.
     */
    public void forgetMissingLogs(Predicate<InventoryEntry> isGivenUp) throws IOException {
        inventory.forgetMissing(isGivenUp);
        inventory.writeIfDue();
    }

    // ---- what the directory holds

    /** Returns the logs in this state, also those that may not open. */
    public List<InventoryEntry> logs(LogFolder.State state) throws IOException {
        return inventory.entries(state);
    }

    /**
     * Compares the folders with the inventory, and returns those that an operator has put here. It changes no file.
     *
     * @throws MisplacedFolderException if the directory must not be used before an operator has put a folder right
     */
    public ArrivedLogs survey() throws IOException {
        arrived.find();
        return arrived;
    }

    /** Returns the logs and copies that were listed at startup, but had no folder. Their records are lost. */
    public List<InventoryEntry> missingLogs() throws IOException {
        return inventory.missing();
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

    /** Returns the damage that the directory has mended by itself since the last call, for the broker's log. */
    public List<String> takeWarnings() {
        return inventory.takeWarnings();
    }

    public SetAsideLogs setAsideLogs() {
        return setAsideLogs;
    }

    // ---- opening and creating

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
        return openLog(folder, lastStop.isClean() && !arrived.needsRecovery(folder), config, nowMs);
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

    private LogRecovery recovery(InventoryEntry log, boolean wasClosedCleanly) {
        InventoryEntry.Offsets offsets = log.offsets();
        return new LogRecovery(
                store,
                log.folder().name(),
                journals,
                new LogCheckpoints(
                        wasClosedCleanly, offsets.recoveryPoint(), offsets.highWatermark(), offsets.logStartOffset()));
    }

    /**
     * Makes a log that {@link #openPartition} refuses usable again, see {@link LogRecovery#repair}. Empty for a log that opens. For a
     * tool, which does not call {@link #beginWriting}.
     */
    public Optional<RepairedLog> repair(TopicPartition name, long nowMs) throws IOException {
        try {
            openPartition(name, LogConfig.DEFAULTS, nowMs).abandon();
            return Optional.empty();
        } catch (CorruptLogException damage) {
            // The loss is recorded first, or the next startup would treat the shortened log as complete.
            repaired.add(name);
            store.delete(CLEAN);
            AtomicFileIo.replaceText(
                    store,
                    REPAIRED,
                    repaired.stream().map(TopicPartition::toString).collect(Collectors.joining("\n")));
            LogRecovery.Archive archive =
                    offset -> new LogFolderFiles(store, name.toString()).archiveFrom(name, offset);
            return Optional.of(recovery(inventory.refresh(LogFolder.inUse(name)), lastStop.isClean())
                    .repair(damage, archive, nowMs));
        }
    }

    /**
     * Returns true if the partition's log was repaired, and the cluster had not learned of the repair when this
     * directory was opened.
     */
    public boolean wasRepaired(TopicPartition name) {
        return repaired.contains(name);
    }

    /**
     * Creates an empty log durably, at the cost of three fsyncs. The name must be free. Call {@link #requireListed}
     * before the log takes a record.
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
        store.syncDirectory("");
        inventory.put(
                new InventoryEntry(LogFolder.inUse(name), Optional.of(topicId), InventoryEntry.Offsets.OF_EMPTY_LOG));
        return LogRecovery.openCreated(store, name.toString(), name, config);
    }

    /** Lists a new log durably, so that the loss of its folder is noticed. One write serves all logs created so far. */
    public void requireListed(TopicPartition name) throws IOException {
        inventory.writeIfUnlisted(LogFolder.inUse(name));
    }

    // ---- journals

    /** See {@link DirectoryJournals#hasTooMany}. */
    public boolean hasTooManyJournals() {
        return journals.hasTooMany();
    }

    /** See {@link DirectoryJournals#begin}. */
    public Optional<WriteAheadJournal> beginJournal(int sizeBytesMax) throws IOException {
        return journals.begin(sizeBytesMax);
    }

    /**
     * Deletes the journals of crashed processes, once no folder that needs them can come back. One stays if a log that
     * could not be opened relies on it. Any thread. Costs an fsync for each partition.
     */
    public void deleteFormerJournals() throws IOException {
        journals.deleteFormer(partitionDirectories());
    }

    /** Returns true if this directory already contained a write-ahead journal when it was opened. */
    public boolean hasFormerJournals() {
        return journals.hasFormer();
    }

    /** Lists the partition directories, including damaged and archived logs, which also need their journals. */
    private List<String> partitionDirectories() throws IOException {
        return LogFolder.list(store, state -> state != LogFolder.State.COPY).stream()
                .map(LogFolder::name)
                .toList();
    }

    // ---- checkpoints

    /** Takes a log's checkpoint, which the next write of the inventory makes durable. */
    public void putCheckpoint(TopicPartition name, ReplicaCheckpoint checkpoint) throws IOException {
        InventoryEntry log = inventory
                .find(LogFolder.inUse(name))
                .orElseThrow(() -> new IllegalStateException(name + " has a checkpoint, but is no log of " + store));
        inventory.put(log.with(InventoryEntry.Offsets.of(checkpoint)));
    }

    /**
     * Writes the checkpoints of these logs, and all other changes of the inventory, durably. Afterwards each log is to
     * be told ({@link PartitionLog#recorded}).
     */
    public void writeCheckpoints(Map<TopicPartition, ReplicaCheckpoint> checkpoints) throws IOException {
        for (Map.Entry<TopicPartition, ReplicaCheckpoint> each : checkpoints.entrySet()) {
            putCheckpoint(each.getKey(), each.getValue());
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

    // ---- the disk

    /** The disk itself, for operations on whole files. */
    public FileStore store() {
        return store;
    }

    /** Bytes that the disk still takes, about. */
    public long usableBytes() throws IOException {
        return store.usableBytes();
    }

    /** Size of the disk. */
    public long totalBytes() throws IOException {
        return store.totalBytes();
    }

    /** See {@link FileStore#reservedBytes}. */
    public long reservedBytes() throws IOException {
        return store.reservedBytes();
    }

    // ---- deleting and renaming

    /** Announces the deletion of a closed or abandoned log. The logs that are announced together share one write. */
    public void unlist(TopicPartition name) throws IOException {
        inventory.remove(LogFolder.inUse(name));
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

    private boolean delete(LogFolder folder, TopicId topicId) throws IOException {
        inventory.remove(folder);
        inventory.writeIfDue();
        if (!store.exists(folder.name())) {
            return false;
        }
        TopicPartition name = folder.partition();
        new DeferredDirectoryDeleter(store)
                .markForDeletion(folder.name(), name.topic(), "-" + name.partition() + "." + topicId);
        return true;
    }

    /** Gives a closed log a free name, durably. */
    public void renamePartition(TopicPartition from, TopicPartition to) throws IOException {
        journals.keepFor(from.toString());
        inventory.rename(inventory.refresh(LogFolder.inUse(from)), LogFolder.inUse(to));
    }

    // ---- the copies of moves

    /** Lists a move's complete copy with its checkpoint, durably. An earlier copy under a former name is deleted. */
    public void addCopy(TopicPartition name, TopicId topicId, ReplicaCheckpoint checkpoint) throws IOException {
        InventoryEntry copy = new InventoryEntry(
                LogFolder.ofCopy(name, topicId), Optional.of(topicId), InventoryEntry.Offsets.of(checkpoint));
        inventory.put(copy);
        for (InventoryEntry other : logs(LogFolder.State.COPY)) {
            if (other.id().equals(copy.id()) && !other.equals(copy)) {
                delete(other.folder(), topicId);
            }
        }
        inventory.write();
    }

    /** Returns the partition's complete copy, if a move has left one. */
    public Optional<InventoryEntry> findCopy(PartitionId id) throws IOException {
        for (InventoryEntry copy : logs(LogFolder.State.COPY)) {
            if (copy.id().equals(Optional.of(id)) && store.exists(copy.folder().name())) {
                return Optional.of(copy);
            }
        }
        return Optional.empty();
    }

    /** Makes a copy the log with this free name, durably. Its topic may have been renamed since the move. */
    public void promoteCopy(InventoryEntry copy, TopicPartition name) throws IOException {
        inventory.rename(copy, LogFolder.inUse(name));
    }

    /** Removes a copy like {@link #deletePartition}. */
    public void deleteCopy(InventoryEntry copy) throws IOException {
        delete(copy.folder(), copy.topic().orElseThrow());
    }

    private void deleteTree(String directory) throws IOException {
        for (String name : store.list(directory)) {
            store.delete(directory + "/" + name);
        }
        store.delete(directory);
    }

    // ---- closing

    /** Marks the directory as one whose fsync failed under this boot id; as far as the disk still lets it. */
    public void markFailed() {
        hasFailed = true;
        try {
            AtomicFileIo.replaceText(store, FAILED_BOOT_ID, bootId);
        } catch (IOException alsoFails) {
            // The disk accepts no writes, so the missing clean-shutdown marker has to suffice.
            return;
        }
    }

    /**
     * Writes the mark of a clean stop and unlocks; every log must have been closed cleanly, before its checkpoint. No
     * mark is written while a loss is unreported or a log is missing: the next start would trust logs that may have lost
     * records.
     */
    public void closeCleanly() throws IOException {
        Check.that(!hasFailed, store + " has failed and cannot be closed cleanly");
        inventory.writeView();
        journals.closeCleanly(partitionDirectories());
        if (isLossKnown && missingLogs().isEmpty()) {
            AtomicFileIo.replaceText(store, CLEAN, bootId);
        }
        lock.close();
    }

    /** Unlocks the directory without marking a clean shutdown. */
    @Override
    public void close() {
        try (lock) {
            journals.close();
        } catch (IOException e) {
            // The lock goes with the process at the latest.
            return;
        }
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
