package io.lograft.broker.log.directory;

import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The recovery points, high watermarks and log starts of the partitions in one {@link LogDirectory}. Each kind has one
 * file, in which a partition goes by its name. An instance is used by the thread that uses its directory.
 *
 * <p>A recovery point is also the evidence that a partition's directory has existed, see {@link
 * LogDirectory#missingPartitions}. So whatever frees a name must drop its recovery point.
 */
public final class DirectoryCheckpoints {

    private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    private static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
    private static final String LOG_STARTS = "log-start-offset-checkpoint";
    private static final String COPY_KEY_SUFFIX = "~future";

    private final FileStore store;
    private final OffsetCheckpointFile recoveryPoints;
    private final OffsetCheckpointFile highWatermarks;
    private final OffsetCheckpointFile logStarts;
    /** In the order in which they are written. */
    private final List<OffsetCheckpointFile> files;

    private DirectoryCheckpoints(FileStore store) throws IOException {
        this.store = store;
        this.recoveryPoints = OffsetCheckpointFile.read(store, RECOVERY_POINTS);
        this.highWatermarks = OffsetCheckpointFile.read(store, HIGH_WATERMARKS);
        this.logStarts = OffsetCheckpointFile.read(store, LOG_STARTS);
        this.files = List.of(recoveryPoints, highWatermarks, logStarts);
    }

    static DirectoryCheckpoints read(FileStore store) throws IOException {
        return new DirectoryCheckpoints(store);
    }

    LogCheckpoints forRecovery(TopicPartition name, boolean wasStopClean) {
        return new LogCheckpoints(
                wasStopClean, recoveryPoints.offset(name), highWatermarks.offset(name), logStarts.offset(name, -1));
    }

    /**
     * Returns the high watermark that was checkpointed last, as far as it is of the log that is there now: not beyond a
     * later truncation, nor of a log that had the name before. Returns 0 if there is none.
     */
    public long highWatermark(TopicPartition name) throws IOException {
        long checkpointed = highWatermarks.offset(name);
        OptionalLong truncated = new LogFolderFiles(store, name.toString()).readTruncationPoint();
        return Math.min(checkpointed, truncated.orElse(checkpointed));
    }

    /** Returns the names of the logs that have a recovery point. The copies of moves are left out. */
    List<TopicPartition> namesWithRecoveryPoint() {
        return recoveryPoints.names().stream()
                .filter(name -> !name.topic().endsWith(COPY_KEY_SUFFIX))
                .toList();
    }

    /** Returns true if the name has a checkpoint in memory, or may still have one in a file. */
    boolean mayHave(TopicPartition name) {
        return files.stream().anyMatch(file -> file.mayHave(name));
    }

    /** Buffers a checkpoint until the next write. */
    public void put(TopicPartition name, ReplicaCheckpoint checkpoint) {
        recoveryPoints.put(name, checkpoint.recoveryPoint().offset());
        highWatermarks.put(name, checkpoint.highWatermark());
        logStarts.put(name, checkpoint.logStartOffset());
    }

    /**
     * Writes the checkpoints of these partitions, durably; partitions not named keep their values. Afterwards each log
     * is to be told ({@link PartitionLog#recorded}).
     */
    public void write(Map<TopicPartition, ReplicaCheckpoint> partitions) throws IOException {
        partitions.forEach(this::put);
        write();
    }

    /** Writes the buffered changes, durably. */
    public void write() throws IOException {
        for (OffsetCheckpointFile file : files) {
            file.writeIfChanged(store);
        }
    }

    /** Adds these log starts to the checkpoint of a folder that keeps logs for an import, durably. */
    public void writeLogStartsIn(String folder, Map<TopicPartition, Long> starts) throws IOException {
        if (!starts.isEmpty()) {
            OffsetCheckpointFile kept = OffsetCheckpointFile.read(store, folder + "/" + LOG_STARTS);
            starts.forEach(kept::put);
            kept.writeIfChanged(store);
        }
    }

    /** Removes the checkpoint of a name with the next write. */
    void forget(TopicPartition name) {
        files.forEach(file -> file.remove(name));
    }

    /**
     * Removes the recovery points of closed logs durably, in one write. After a crash, a recovery point without a
     * directory would make a new topic of that name count as lost. A log without one only takes longer to recover.
     */
    public void dropRecoveryPoints(Collection<TopicPartition> names) throws IOException {
        if (names.stream().noneMatch(recoveryPoints::mayHave)) {
            return;
        }
        names.forEach(recoveryPoints::remove);
        try {
            recoveryPoints.writeIfChanged(store);
        } catch (DiskFullException full) {
            // A deletion must be able to free a full disk. The next checkpoint writes the file.
            return;
        }
    }

    /** Gives both names the log's offsets with the next write, but only the new name its recovery point. */
    void beginRename(TopicPartition from, TopicPartition to) {
        copy(from, to);
        recoveryPoints.remove(from);
    }

    void undoRename(TopicPartition from, TopicPartition to) {
        recoveryPoints.copy(to, from);
        forget(to);
    }

    /** Writes the checkpoint of a move's complete copy, durably. It goes by the topic's id, because a name may pass to another topic. */
    public void writeCopy(PartitionId id, TopicPartition name, ReplicaCheckpoint checkpoint) throws IOException {
        // After a rollback, a version before 0.5.0 looks for it under the name.
        write(Map.of(keyOfCopy(id), checkpoint, name, checkpoint));
    }

    /** Gives a free name the checkpoint of a copy, durably, before the copy gets that name. */
    public void adoptCopy(PartitionId id, TopicPartition name) throws IOException {
        // Versions before 0.5.0 have recorded it only under the name.
        if (logStarts.has(keyOfCopy(id))) {
            copy(keyOfCopy(id), name);
            write();
        }
    }

    /** Removes the checkpoints of a move's copy of this name, which has become the log or was deleted. */
    public void forgetCopy(PartitionId id, TopicPartition name) throws IOException {
        forget(keyOfCopy(id));
        if (!store.exists(name.toString())) {
            forget(name);
        }
    }

    private void copy(TopicPartition from, TopicPartition to) {
        files.forEach(file -> file.copy(from, to));
    }

    private static TopicPartition keyOfCopy(PartitionId id) {
        return new TopicPartition(id.topic() + COPY_KEY_SUFFIX, id.partition());
    }
}
