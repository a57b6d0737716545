package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;

/**
 * A replica that may have lost acknowledged records. Its broker reports it to the controller in the request to be
 * unfenced.
 *
 * @param lastRecordEpoch the leader epoch of the last remaining record, or -1 if there is none
 * @param logEndOffset the end of the remaining log, which is the start offset if the log is empty
 */
public record LostReplica(PartitionId partition, Cause cause, int lastRecordEpoch, long logEndOffset) {
    /** Returns this report as the metadata keeps it. */
    public ReplicaReport from(BrokerId broker) {
        return new ReplicaReport(broker, cause, lastRecordEpoch, logEndOffset);
    }

    /** Returns a copy for a replica that is known to have lost records. */
    public LostReplica asLostByDisk() {
        return new LostReplica(partition, Cause.DISK, lastRecordEpoch, logEndOffset);
    }

    /** Why the replica may lack records that it acknowledged, the most serious cause first. */
    public enum Cause {
        /** Missing, damaged, or an old copy of the disk: acknowledged and flushed records may be gone. */
        DISK,
        /**
         * An unflushed tail written under {@code flush.mode=os} or {@code quorum} may be gone, because the machine may have stopped
         * uncleanly.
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
