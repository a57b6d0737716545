package io.lograft.metadata.command;

import io.lograft.model.BrokerId;

/**
 * A replica that was removed from the ISR or the eligible leader replicas of a leaderless partition because it may have
 * lost records. It is kept in the metadata until the next leader is elected. If all such replicas lost only an
 * unflushed tail, that leader is chosen among them.
 *
 * @param lastRecordEpoch the leader epoch of its last record, or -1 if it has none
 * @param logEndOffset its log end offset, which is the start offset if the log is empty
 */
public record LostMember(BrokerId broker, LostReplica.Cause cause, int lastRecordEpoch, long logEndOffset) {}
