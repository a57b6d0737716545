package io.lograft.broker.log.directory;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Holds one log directory for this process, from taking its lock until the shutdown. It is used by one thread at a time. The
 * work on its logs is done by its parts, such as the {@link #opener} and the {@link #folders}.
 *
 * <p>At startup, call {@link #open}, check {@link #identity} and {@link #lastStop}, and call {@link #beginWriting}. Then open
 * each log of the {@link #inventory}, and call {@link #lossesReported} once the cluster no longer relies on records that may be
 * lost here. For a clean shutdown, close each log cleanly, write the {@link #checkpoints}, and call {@link #closeCleanly}.
 *
 * <p>A process may crash again before it reports such a loss. So the evidence is kept until {@link #lossesReported}:
 * the old boot id after a machine crash, the marker of the write buffers, and the absence of the clean-shutdown marker. The
 * entries of missing logs stay until {@link LogFolders#forgetMissingLogs}.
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

    private final FileStore store;
    private final Closeable lock;
    private final DirectoryJournals journals;
    private final WriteBufferPool writeBuffers;
    private final MetaPropertiesFile meta;
    private final ShutdownMarkers markers;
    private final LogInventory inventory;
    private final ArrivedLogs arrived;
    private final SetAsideLogs setAsideLogs;
    private final LogFolders folders;
    private final MovedLogCopies copies;
    private final DirectoryCheckpoints checkpoints;
    private final LogOpener opener;
    private final LogRepairs repairs;

    private LogDirectory(FileStore store, Closeable lock, String bootId, String mountId) throws IOException {
        this.store = store;
        this.lock = lock;
        this.journals = new DirectoryJournals(store);
        ShutdownMarkers.requireNoFailedFsync(store, bootId);
        this.writeBuffers = new WriteBufferPool(store);
        this.meta = new MetaPropertiesFile(store);
        this.markers = new ShutdownMarkers(store, bootId, mountId);
        boolean wasStoppedCleanly = markers.lastStop().isClean();
        this.inventory = new LogInventory(store, meta);
        this.arrived = new ArrivedLogs(store, inventory, journals, wasStoppedCleanly);
        this.setAsideLogs = new SetAsideLogs(store, inventory, journals);
        this.folders = new LogFolders(store, inventory, journals);
        this.copies = new MovedLogCopies(store, inventory, folders);
        this.checkpoints = new DirectoryCheckpoints(store, inventory);
        this.opener = new LogOpener(store, inventory, journals, writeBuffers, arrived, wasStoppedCleanly);
        this.repairs = new LogRepairs(store, inventory, opener, markers);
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
        return markers.lastStop();
    }

    /** Removes the mark of the clean stop, and converts an older directory, durably. Before this nothing may be written. */
    public void beginWriting() throws IOException {
        markers.beginWriting(identity().isEmpty());
        folders.deleteUnfinished();
        store.syncDirectory("");
        inventory.writeIfDue();
    }

    /**
     * Clears the evidence of records lost before the directory was opened. Must be called once the cluster no longer
     * relies on them.
     */
    public void lossesReported() throws IOException {
        writeBuffers.lossesReported();
        repairs.lossesReported();
        markers.lossesReported();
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

    /**
     * Deletes the journals of crashed processes, once no folder that needs them can come back. One stays if a log that
     * could not be opened relies on it. Any thread. Costs an fsync for each partition.
     */
    public void deleteFormerJournals() throws IOException {
        journals.deleteFormer(partitionDirectories());
    }

    /** Lists the partition directories, including damaged and archived logs, which also need their journals. */
    private List<String> partitionDirectories() throws IOException {
        return LogFolder.list(store, state -> state != LogFolder.State.COPY).stream()
                .map(LogFolder::name)
                .toList();
    }

    /** Keeps the directory from being used again before the machine restarts, because an fsync has failed. */
    public void markFailed() {
        markers.markFailed();
    }

    /**
     * Writes the mark of a clean stop and unlocks; every log must have been closed cleanly, before its checkpoint. No
     * mark is written while a loss is unreported or a log is missing: the next start would trust logs that may have lost
     * records.
     */
    public void closeCleanly() throws IOException {
        Check.that(!markers.hasFailed(), store + " has failed and cannot be closed cleanly");
        inventory.writeView();
        journals.closeCleanly(partitionDirectories());
        if (markers.isLossKnown() && inventory.missing().isEmpty()) {
            markers.markClean();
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

    /** The disk itself, for operations on whole files. */
    public FileStore store() {
        return store;
    }

    /** Returns the pool of the logs' write buffers. */
    public WriteBufferPool writeBuffers() {
        return writeBuffers;
    }

    public SetAsideLogs setAsideLogs() {
        return setAsideLogs;
    }

    public LogInventory inventory() {
        return inventory;
    }

    public LogOpener opener() {
        return opener;
    }

    public LogFolders folders() {
        return folders;
    }

    public MovedLogCopies copies() {
        return copies;
    }

    public DirectoryCheckpoints checkpoints() {
        return checkpoints;
    }

    public LogRepairs repairs() {
        return repairs;
    }

    public DirectoryJournals journals() {
        return journals;
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
