package io.lograft.metadata.command;

import io.lograft.model.BrokerId;

/**
 * A replica that was removed from the ISR or the eligible leader replicas because it may have lost records. It is kept
 * in the metadata for as long as an election may need its log, and no record is committed meanwhile.
 *
 * @param lastRecordEpoch the leader epoch of its last record, or -1 if it has none
 * @param logEndOffset its log end offset, which is the start offset if the log is empty
 */
public record LostMember(BrokerId broker, LostReplica.Cause cause, int lastRecordEpoch, long logEndOffset) {
    /** Returns true if the replica still has everything that it had fsynced. */
    public boolean isDoubtful() {
        return cause == LostReplica.Cause.UNFLUSHED_TAIL;
    }
}
