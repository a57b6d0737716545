package io.lograft.broker.host;

import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.log.directory.ArrivedLogs;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.Optional;

/**
 * A log directory that this broker has locked, with its identity and its state at startup. Used first by the startup
 * thread, then by the storage thread.
 */
public final class LockedLogDirectory implements AutoCloseable {

    private final BrokerId broker;
    private final ConfiguredLogDirectory disk;
    private final LogDirectory directory;
    private final DirectoryId directoryId;
    private final String clusterId;
    private final LostReplicaFinder.StartupState found;
    private final MetadataCopyFile metadataCopy;
    private final ArrivedLogs arrivedLogs;

    private LockedLogDirectory(
            BrokerId broker,
            ConfiguredLogDirectory disk,
            LogDirectory directory,
            DirectoryId directoryId,
            String clusterId,
            LostReplicaFinder.StartupState found)
            throws IOException {
        this.arrivedLogs = directory.survey();
        this.broker = broker;
        this.disk = disk;
        this.directory = directory;
        this.directoryId = directoryId;
        this.clusterId = clusterId;
        this.found = found;
        this.metadataCopy = new MetadataCopyFile(directory.store());
    }

    /** Locks the directory; fails where it is in use, or belongs to another broker. */
    static LockedLogDirectory open(BrokerId broker, ConfiguredLogDirectory disk) throws IOException {
        LogDirectory directory = LogDirectory.open(disk.open(), disk.bootId(), disk.mountId());
        try {
            Optional<LogDirectory.Identity> identity = directory.identity();
            if (identity.isPresent() && identity.get().brokerId() != broker.value()) {
                throw new WrongLogDirectoryException(disk + " belongs to broker "
                        + identity.get().brokerId() + ", this is broker " + broker + " (broker.id)");
            }
            if (identity.isEmpty() && directory.folders().hasPartitions()) {
                throw new WrongLogDirectoryException(
                        disk + " holds partitions, but no meta.properties that identifies their broker;"
                                + " restore that file, or empty the directory to have it refilled from the other replicas");
            }
            LostReplicaFinder.StartupState found = new LostReplicaFinder.StartupState(
                    identity.isEmpty(),
                    identity.map(LogDirectory.Identity::brokerEpoch).orElse(-1L),
                    unflushedLossOf(directory));
            DirectoryId id = identity.map(known -> DirectoryId.parse(known.directoryId()))
                    .orElseGet(disk::newId);
            String clusterId = identity.map(LogDirectory.Identity::clusterId).orElse("");
            return new LockedLogDirectory(broker, disk, directory, id, clusterId, found);
        } catch (IOException failed) {
            directory.close();
            throw failed;
        }
    }

    private static LostReplicaFinder.UnflushedLoss unflushedLossOf(LogDirectory directory) {
        if (!directory.lastStop().isClean() && !directory.lastStop().isSameBoot()) {
            return LostReplicaFinder.UnflushedLoss.ALL;
        }
        return directory.writeBuffers().wasInUseAtStart()
                ? LostReplicaFinder.UnflushedLoss.BUFFERED
                : LostReplicaFinder.UnflushedLoss.NONE;
    }

    public LogDirectory directory() {
        return directory;
    }

    ArrivedLogs arrivedLogs() {
        return arrivedLogs;
    }

    MetadataCopyFile metadataCopy() {
        return metadataCopy;
    }

    /** Returns the random id that is written into the directory on its first use. */
    public DirectoryId directoryId() {
        return directoryId;
    }

    /** Returns the cluster id, or an empty string if the directory has never been used. */
    String clusterId() {
        return clusterId;
    }

    public LostReplicaFinder.StartupState startupState() {
        return found;
    }

    /**
     * Records durably under which registration the directory is used from now on. An epoch from an old copy of the metadata
     * does not replace a higher one, or the right metadata would take the directory for outdated.
     */
    public void record(String cluster, long brokerEpoch) throws IOException {
        long recorded =
                directory.identity().map(LogDirectory.Identity::brokerEpoch).orElse(brokerEpoch);
        directory.recordIdentity(new LogDirectory.Identity(
                cluster, directoryId.toString(), broker.value(), Math.max(recorded, brokerEpoch)));
    }

    /** Returns the disk's current operation timings. Never blocks on the disk. Any thread. */
    public DiskOperationTimer.Reading timing() {
        return disk.timer().read();
    }

    ConfiguredLogDirectory disk() {
        return disk;
    }

    /** Records that the broker was unfenced under this epoch, so the directory's losses have been reported. */
    public void recordUnfenced(String cluster, long brokerEpoch) throws IOException {
        boolean isRecorded = directory
                .identity()
                .filter(known -> known.brokerEpoch() >= brokerEpoch)
                .isPresent();
        if (!isRecorded) {
            record(cluster, brokerEpoch);
        }
        directory.lossesReported();
    }

    @Override
    public void close() {
        directory.close();
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
