package io.lograft.metadata.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Keeps a follower from counting an entry as committed that its leader may not have.
 *
 * <p>A leader leaves out the entry before those it sends where there is none, and in each heartbeat while appends are
 * under way. Ratis 3.3.0 takes such a request for one that begins behind index 0, and so one entry more than it vouches
 * for as the leader's. A follower with the first entry of a leader that failed at once then holds on to it as
 * committed, and refuses for ever the entry that the next leader has there. The commit index is lowered here to the
 * index that the request vouches for.
 *
 * <p>Stateless.
 */
final class CommitBound {
    private CommitBound() {}

    static AppendEntriesRequestProto applied(AppendEntriesRequestProto append) {
        long lastVouchedFor = append.getEntriesCount() - 1L;
        return append.hasPreviousLog() || append.getLeaderCommit() <= lastVouchedFor
                ? append
                : append.toBuilder().setLeaderCommit(lastVouchedFor).build();
    }
}
