package io.lograft.broker.log.directory;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.DamagedLogQuarantine;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.TruncatedLogArchive;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The files of one log directory: creates, opens and deletes its partition logs. This process holds the directory's
 * lock. An instance is used by one thread at a time, but several may call {@link #openPartition} for different
 * partitions before the {@link #checkpoints} first change. Each open log is owned by its partition's event loop.
 *
 * <p>At startup, call {@link #open}, check {@link #identity} and {@link #lastStop}, and call {@link #beginWriting}.
 * Then call {@link #openPartition} for each of {@link #partitions}, and call {@link #lossesReported} once the cluster
 * no longer relies on records that a crash may have lost here. For a clean shutdown, close each log cleanly, write the
 * {@link #checkpoints}, and call {@link #closeCleanly}.
 *
 * <p>A process may crash again before it reports such a loss. So the evidence is kept until {@link #lossesReported}:
 * the old boot id after a machine crash, and the absence of the clean-shutdown marker.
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
    private final DirectoryCheckpoints checkpoints;
    private final DirectoryJournals journals;
    private final Set<TopicPartition> repaired = new TreeSet<>();
    private Optional<Identity> identity;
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
        this.identity = MetaPropertiesFile.read(store);
        String recorded = AtomicFileIo.readText(store, BOOT_ID);
        // Versions before 0.5.0 have recorded the boot alone.
        this.lastStop = new LastStop(
                store.exists(CLEAN), !bootId.isEmpty() && (recorded.equals(cacheId) || recorded.equals(bootId)));
        this.checkpoints = DirectoryCheckpoints.read(store);
        AtomicFileIo.readText(store, REPAIRED)
                .lines()
                .forEach(line -> parse(line).ifPresent(repaired::add));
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
        return identity;
    }

    /** Records the identity durably: the first time, and when the broker's epoch is new. */
    public void recordIdentity(Identity newIdentity) throws IOException {
        MetaPropertiesFile.write(store, newIdentity);
        identity = Optional.of(newIdentity);
    }

    public LastStop lastStop() {
        return lastStop;
    }

    /** Removes the mark of the clean stop, durably. Before this nothing may be written. */
    public void beginWriting() throws IOException {
        isLossKnown = identity.isEmpty() || lastStop.isClean() || lastStop.isSameBoot();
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
    }

    /**
     * Clears the evidence of records lost before the directory was opened. Must be called once the cluster no longer
     * relies on them.
     */
    public void lossesReported() throws IOException {
        if (!repaired.isEmpty() && store.delete(REPAIRED)) {
            store.syncDirectory("");
        }
        if (!isLossKnown) {
            AtomicFileIo.replaceText(store, BOOT_ID, cacheId);
            isLossKnown = true;
        }
    }

    /**
     * The partition directories, except those awaiting deletion.
     *
     * @param topics their topic ids
     * @param damaged those whose topic id file is missing or damaged; these are lost
     * @param unreadable those that cannot be read, with the cause; their files may be intact
     */
    public record Inventory(
            SequencedMap<TopicPartition, TopicId> topics,
            List<TopicPartition> damaged,
            SequencedMap<TopicPartition, IOException> unreadable) {}

    /** Scans all partition directories. */
    public Inventory inventory() throws IOException {
        Inventory found = new Inventory(new TreeMap<>(), new ArrayList<>(), new TreeMap<>());
        for (TopicPartition name : names()) {
            try {
                topicOf(name)
                        .ifPresentOrElse(
                                topic -> found.topics().put(name, topic),
                                () -> found.damaged().add(name));
            } catch (IOException failed) {
                if (DiskFault.of(failed) != DiskFault.FILE) {
                    throw failed;
                }
                found.unreadable().put(name, failed);
            }
        }
        return found;
    }

    /**
     * Returns the names that have a checkpoint, but no partition directory. Such a log was removed by hand, unless
     * a crash or a version before 0.6.0 has left the checkpoint without calling
     * {@link DirectoryCheckpoints#dropRecoveryPoints}.
     */
    public Set<TopicPartition> missingPartitions() throws IOException {
        Set<TopicPartition> missing = new TreeSet<>(checkpoints.namesWithRecoveryPoint());
        names().forEach(missing::remove);
        return missing;
    }

    /** The partitions of {@link #inventory} that have a topic id. */
    public SequencedMap<TopicPartition, TopicId> partitions() throws IOException {
        return inventory().topics();
    }

    /** The topic id in a partition's directory; empty if it is missing or damaged. */
    public Optional<TopicId> topicOf(TopicPartition name) throws IOException {
        return new LogFolderFiles(store, name.toString()).readTopic();
    }

    /** Returns true if this log directory contains a partition directory, whatever its contents. */
    public boolean hasPartitions() throws IOException {
        return !names().isEmpty();
    }

    private List<TopicPartition> names() throws IOException {
        List<TopicPartition> names = new ArrayList<>();
        for (String name : store.list("")) {
            Optional<TopicPartition> partition = parse(name);
            if (partition.isPresent() && store.isDirectory(name)) {
                names.add(partition.get());
            }
        }
        return names;
    }

    private static Optional<TopicPartition> parse(String name) {
        int dash = name.lastIndexOf('-');
        if (dash <= 0 || dash == name.length() - 1) {
            return Optional.empty();
        }
        String number = name.substring(dash + 1);
        boolean isNumber = number.length() <= 9 && number.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber
                ? Optional.of(new TopicPartition(name.substring(0, dash), Integer.parseInt(number)))
                : Optional.empty();
    }

    /**
     * Opens a partition's log; replays the journal and recovers it where the last stop was not clean.
     *
     * @throws CorruptLogException if the replica is lost
     */
    public PartitionLog openPartition(TopicPartition name, LogConfig config, long nowMs) throws IOException {
        return recovery(name).open(name, config, nowMs);
    }

    private LogRecovery recovery(TopicPartition name) {
        return new LogRecovery(store, name.toString(), journals, checkpoints.forRecovery(name, lastStop.isClean()));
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
            return Optional.of(recovery(name).repair(damage, archive, nowMs));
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
     * Creates an empty log durably, at the cost of three fsyncs. The name must be free. Several threads may create logs
     * concurrently, as long as nothing else uses this directory.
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
        files.createEmpty(topicId, mode);
        // A checkpoint under this name belongs to a log that is gone.
        if (checkpoints.mayHave(name)) {
            files.disownCheckpoints();
        }
        store.syncDirectory(unfinished);
        store.rename(unfinished, name.toString());
        store.syncDirectory("");
        return LogRecovery.openCreated(store, name.toString(), name, config);
    }

    /** See {@link DirectoryJournals#begin}. */
    public Optional<WriteAheadJournal> beginJournal(int sizeBytesMax) throws IOException {
        return journals.begin(sizeBytesMax);
    }

    /**
     * Deletes the journals of crashed processes, once all logs have been opened. One stays if a log that could not be
     * opened relies on it. Any thread. Costs an fsync for each partition.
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
        List<String> all = new ArrayList<>();
        names().forEach(name -> all.add(name.toString()));
        all.addAll(new DamagedLogQuarantine(store).list().keySet());
        all.addAll(new TruncatedLogArchive(store).list());
        return all;
    }

    /** See {@link DirectoryCheckpoints#write(Map)}. */
    public void writeCheckpoints(Map<TopicPartition, ReplicaCheckpoint> checkpointed) throws IOException {
        checkpoints.write(checkpointed);
    }

    /** See {@link DirectoryCheckpoints#highWatermark}. */
    public long highWatermark(TopicPartition name) throws IOException {
        return checkpoints.highWatermark(name);
    }

    public DirectoryCheckpoints checkpoints() {
        return checkpoints;
    }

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

    /**
     * Removes a closed or abandoned log durably. Deleting its files may take long, and is left to
     * {@link DeferredDirectoryDeleter}.
     */
    public void deletePartition(TopicPartition name, TopicId topicId) throws IOException {
        checkpoints.dropRecoveryPoints(List.of(name));
        new DeferredDirectoryDeleter(store)
                .markForDeletion(name.toString(), name.topic(), "-" + name.partition() + "." + topicId);
        checkpoints.forget(name);
    }

    /** Gives a closed log a free name, durably. It can be opened under both names while it changes. */
    public void renamePartition(TopicPartition from, TopicPartition to) throws IOException {
        journals.keepFor(from.toString());
        checkpoints.beginRename(from, to);
        try {
            checkpoints.write();
            store.rename(from.toString(), to.toString());
            store.syncDirectory("");
        } catch (IOException failed) {
            if (!store.exists(from.toString())) {
                store.rename(to.toString(), from.toString());
            }
            checkpoints.undoRename(from, to);
            throw failed;
        }
        checkpoints.forget(from);
    }

    /**
     * Removes a closed or abandoned log like {@link #deletePartition}, but hands its files to the
     * {@link DamagedLogQuarantine} instead of deleting them. Returns the new name of their directory.
     */
    public String setAside(TopicPartition name, TopicId topicId, DamagedLogQuarantine.Reason reason)
            throws IOException {
        journals.keepFor(name.toString());
        String renamed = new DamagedLogQuarantine(store).adopt(name.toString(), name, topicId, reason);
        checkpoints.forget(name);
        // This comes last, because the recovery point may be the only proof that the log is damaged.
        checkpoints.dropRecoveryPoints(List.of(name));
        return renamed;
    }

    /**
     * Moves the {@link DamagedLogQuarantine} of a partition to the {@link TruncatedLogArchive}, if they are older than an
     * unclean election. Returns their new names.
     */
    public List<String> keepDamaged(TopicPartition name, TopicId topicId, int uncleanEpoch) throws IOException {
        List<String> kept = new ArrayList<>();
        for (Map.Entry<String, PartitionId> log :
                new DamagedLogQuarantine(store).list().entrySet()) {
            if (log.getValue().equals(new PartitionId(topicId, name.partition()))
                    && DamagedLogQuarantine.Reason.of(log.getKey()) == DamagedLogQuarantine.Reason.DAMAGED
                    && new LogFolderFiles(store, log.getKey()).readLastEpoch() < uncleanEpoch) {
                journals.keepFor(log.getKey());
                kept.add(new TruncatedLogArchive(store).adopt(log.getKey(), name, topicId));
            }
        }
        return kept;
    }

    private void deleteTree(String directory) throws IOException {
        for (String name : store.list(directory)) {
            store.delete(directory + "/" + name);
        }
        store.delete(directory);
    }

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
     * mark is written while a loss is unreported: the next start would trust logs that may have lost records.
     */
    public void closeCleanly() throws IOException {
        Check.that(!hasFailed, store + " has failed and cannot be closed cleanly");
        journals.closeCleanly(partitionDirectories());
        if (isLossKnown) {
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
