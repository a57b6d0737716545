package io.lograft.metadata.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Works around a Ratis bug by capping the commit index of an AppendEntries request, so that a follower never commits an
 * entry that its leader may not have. Stateless.
 *
 * <p>A leader omits the request's reference to the previous log entry if there is no such entry, and in heartbeats
 * while appends are in flight. Ratis 3.3.0 treats such a request as starting after index 0, so it trusts one more entry
 * than the request confirms. A follower that holds the first entry of a failed leader then commits it, and rejects the
 * next leader's entry at that index forever.
 */
final class RaftCommitIndexLimiter {
    private RaftCommitIndexLimiter() {}

    static AppendEntriesRequestProto limit(AppendEntriesRequestProto append) {
        long lastVouchedFor = append.getEntriesCount() - 1L;
        return append.hasPreviousLog() || append.getLeaderCommit() <= lastVouchedFor
                ? append
                : append.toBuilder().setLeaderCommit(lastVouchedFor).build();
    }
}
