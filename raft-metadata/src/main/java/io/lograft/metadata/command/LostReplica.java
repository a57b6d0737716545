package io.lograft.metadata.command;

import io.lograft.model.PartitionId;

/**
 * A replica that may have lost acknowledged records. Its broker reports it to the controller in the request to be
 * unfenced.
 *
 * @param lastRecordEpoch the leader epoch of the last remaining record, or -1 if there is none
 * @param logEndOffset the end of the remaining log, which is the start offset if the log is empty
 */
public record LostReplica(PartitionId partition, Cause cause, int lastRecordEpoch, long logEndOffset) {

    /** Why the replica may lack records that it acknowledged. */
    public enum Cause {
        /** Missing, damaged, or an old copy of the disk: acknowledged and flushed records may be gone. */
        DISK,
        /**
         * Only an unflushed tail written under {@code flush.mode=os} or {@code quorum} may be gone, because the machine may have stopped
         * uncleanly.
         */
        UNFLUSHED_TAIL
    }
}
