package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * A replica that may have lost acknowledged records. Its broker reports it to the controller in the request to be
 * unfenced.
 *
 * @param lastRecordEpoch the leader epoch of the last remaining record, or -1 if there is none
 * @param logEndOffset the end of the remaining log, which is the start offset if the log is empty
 * @param missing present if the replica's own log is not there, but may return. The cause is DISK then, and the offsets
 *     are those of whatever stands in for it
 * @param foundIn the log directory that has the reported log, if the metadata names another
 */
public record LostReplica(
        PartitionId partition,
        Cause cause,
        int lastRecordEpoch,
        long logEndOffset,
        Optional<Missing> missing,
        Optional<DirectoryId> foundIn) {
    /**
     * What a broker knows about a log that is not there. The controller turns it into a {@link MissingLog}.
     *
     * @param isOldCopy an old copy stands in for the log's directory
     * @param hadTail the log may have lost records that were not fsynced
     */
    public record Missing(boolean isOldCopy, boolean hadTail) {}

    /** Creates the report of a log that is where the metadata says, or that will not return. */
    public static LostReplica withoutMissingLog(
            PartitionId partition, Cause cause, int lastRecordEpoch, long logEndOffset) {
        return new LostReplica(partition, cause, lastRecordEpoch, logEndOffset, Optional.empty(), Optional.empty());
    }

    /** Returns this report as the metadata keeps it. */
    public ReplicaReport from(BrokerId broker) {
        return new ReplicaReport(broker, cause, lastRecordEpoch, logEndOffset, Optional.empty());
    }

    /**
     * Returns this report as the metadata keeps it, with what is needed to recognize a missing log when it returns.
     *
     * @param directory the one that the metadata names
     * @param lastUnfencedEpoch the last broker epoch that was unfenced with that directory
     */
    public ReplicaReport from(BrokerRef broker, DirectoryId directory, long lastUnfencedEpoch) {
        return new ReplicaReport(
                broker.id(),
                cause,
                lastRecordEpoch,
                logEndOffset,
                missing.map(log -> new MissingLog(
                        directory,
                        log.hadTail() ? Cause.UNFLUSHED_TAIL : Cause.RESTART,
                        Integer.MAX_VALUE,
                        Long.MAX_VALUE,
                        log.isOldCopy()
                                ? Optional.of(new MissingLog.OriginalEpochs(lastUnfencedEpoch, broker.epoch()))
                                : Optional.empty())));
    }

    /** Returns a copy for a replica that is known to have lost records. */
    public LostReplica asLostByDisk() {
        return LostReplica.withoutMissingLog(partition, Cause.DISK, lastRecordEpoch, logEndOffset);
    }

    /** Why the replica may lack records that it acknowledged, the most serious cause first. */
    public enum Cause {
        /** Missing, damaged, or an old copy of the disk: acknowledged and flushed records may be gone. */
        DISK,
        /**
         * An unflushed tail written under {@code flush.mode=os} or {@code quorum} may be gone, because the machine may have stopped
         * uncleanly, or the process has ended with records in its write buffers.
         */
        UNFLUSHED_TAIL,
        /**
         * The broker has restarted, and knows of no loss. But a damaged or cut end of a log looks like a write that was
         * never completed, and a recent copy of a disk looks like the disk.
         */
        RESTART;

        /** Returns the more serious of both causes. */
        public Cause orWorse(Cause other) {
            return compareTo(other) <= 0 ? this : other;
        }
    }
}
