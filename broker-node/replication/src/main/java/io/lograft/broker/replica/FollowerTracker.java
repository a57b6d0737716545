package io.lograft.broker.replica;

import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the replication progress of all followers of a partition leader, under the newest configuration. Owned by:
 * partition loop.
 */
final class FollowerTracker {
    private final ReadOnlyReplicaLog log;
    private PartitionLeaderAndIsr configuration;
    private FollowerProgress[] followers = new FollowerProgress[0];
    private List<ConsumerReadableReplica> serving = List.of();

    FollowerTracker(ReadOnlyReplicaLog log) {
        this.log = log;
    }

    void configure(PartitionLeaderAndIsr newer, long nowMs) {
        FollowerProgress[] former = followers;
        List<Member> members = newer.replicas();
        followers = new FollowerProgress[members.size()];
        for (int i = 0; i < followers.length; i++) {
            Member member = members.get(i);
            if (member.id().equals(newer.self())) {
                continue;
            }
            FollowerProgress known = find(former, member.id());
            if (known == null) {
                followers[i] = new FollowerProgress(member.id(), member.brokerEpoch(), nowMs);
            } else {
                followers[i] = known;
                if (known.brokerEpoch() != member.brokerEpoch()) {
                    known.reset(member.brokerEpoch(), nowMs);
                }
                if (member.inSync() && !isInSync(configuration, member.id())) {
                    known.lag().joinedIsr(nowMs);
                }
            }
        }
        configuration = newer;
    }

    private static boolean isInSync(PartitionLeaderAndIsr configuration, BrokerId id) {
        return configuration.member(id).filter(Member::inSync).isPresent();
    }

    PartitionLeaderAndIsr configuration() {
        return configuration;
    }

    /** Returns the followers in assignment order, with null at the leader's index. */
    FollowerProgress[] all() {
        return followers;
    }

    /** Returns the follower on that broker, or null if there is none. */
    FollowerProgress find(BrokerId id) {
        return find(followers, id);
    }

    private static FollowerProgress find(FollowerProgress[] among, BrokerId id) {
        for (FollowerProgress follower : among) {
            if (follower != null && follower.id().equals(id)) {
                return follower;
            }
        }
        return null;
    }

    /**
     * Returns the in-sync followers that serve consumers. An unchanged list is reused, because this is called in every
     * turn.
     */
    List<ConsumerReadableReplica> serving() {
        if (!isServingCurrent()) {
            List<ConsumerReadableReplica> current = new ArrayList<>();
            for (int i = 0; i < followers.length; i++) {
                if (serves(i)) {
                    current.add(new ConsumerReadableReplica(followers[i].id(), followers[i].recordedLogStart()));
                }
            }
            serving = List.copyOf(current);
        }
        return serving;
    }

    private boolean isServingCurrent() {
        int count = 0;
        for (int i = 0; i < followers.length; i++) {
            if (serves(i)) {
                ConsumerReadableReplica known = count < serving.size() ? serving.get(count) : null;
                if (known == null
                        || !known.broker().equals(followers[i].id())
                        || known.logStartOffset() != followers[i].recordedLogStart()) {
                    return false;
                }
                count++;
            }
        }
        return count == serving.size();
    }

    private boolean serves(int index) {
        return followers[index] != null
                && followers[index].servesReaders()
                && configuration.replicas().get(index).inSync();
    }

    /** The offset up to which a follower has the records in the way that the flush mode demands. */
    long position(FollowerProgress follower) {
        return follower.position(isOsTopic());
    }

    /** The least position of the leader and the followers in this set. */
    long leastPosition(long counted) {
        long least = localPosition();
        for (int i = 0; i < followers.length; i++) {
            if (followers[i] != null && (counted & (1L << i)) != 0) {
                least = Math.min(least, position(followers[i]));
            }
        }
        return least;
    }

    /** Returns the offset below which every replica has all records, and all replicas but one have flushed them. */
    long quorumPosition() {
        long leastEnd = log.logEndOffset();
        long leastFlushed = log.flushedOffset();
        long secondLeastFlushed = Long.MAX_VALUE;
        for (FollowerProgress follower : followers) {
            if (follower != null) {
                leastEnd = Math.min(leastEnd, follower.logEndOffset());
                secondLeastFlushed = Math.min(secondLeastFlushed, Math.max(leastFlushed, follower.flushedOffset()));
                leastFlushed = Math.min(leastFlushed, follower.flushedOffset());
            }
        }
        return Math.min(leastEnd, secondLeastFlushed);
    }

    /** Returns the lowest log start offset that the leader and the followers in this bit set have stored. */
    long leastRecordedLogStart(long counted) {
        long least = log.recordedLogStartOffset();
        for (int i = 0; i < followers.length; i++) {
            if (followers[i] != null && (counted & (1L << i)) != 0) {
                least = Math.min(least, followers[i].recordedLogStart());
            }
        }
        return least;
    }

    private boolean isOsTopic() {
        return configuration.flushMode() == FlushMode.OS;
    }

    long localPosition() {
        boolean pageCacheCounts = isOsTopic() && log.flushMode() == FlushMode.OS;
        return HighWatermark.position(log.logEndOffset(), log.flushedOffset(), pageCacheCounts);
    }

    /** The number of replicas that have all records below the offset. */
    int holding(long offset) {
        int count = 1;
        for (FollowerProgress follower : followers) {
            count += follower != null && follower.logEndOffset() >= offset ? 1 : 0;
        }
        return count;
    }

    /** Returns the number of replicas that have flushed all records below the offset. */
    int flushed(long offset) {
        int count = log.flushedOffset() >= offset ? 1 : 0;
        for (FollowerProgress follower : followers) {
            count += follower != null && follower.flushedOffset() >= offset ? 1 : 0;
        }
        return count;
    }
}
