package io.lograft.broker.replica;

/**
 * Finds out on a leader which replica its commits wait for, which may be the leader itself. Each replica is compared
 * with the other members of the ISR. A follower outside the ISR is timed too once it has caught up, so that a slow one is
 * not let in again only because no commit waits for it. A follower that the leader throttles is not timed. Owned by:
 * partition loop.
 */
final class CommitWaitTracker {
    private final FollowerTracker followers;
    private final CommitWaitTimer ofLeader = new CommitWaitTimer();

    /** Times the fastest of several followers, which is late if the leader's own network is slow. */
    private final CommitWaitTimer ofAllFollowers = new CommitWaitTimer();

    private boolean isWaiting;

    CommitWaitTracker(FollowerTracker followers, long logEndOffset) {
        this.followers = followers;
        ofLeader.skip(logEndOffset);
        ofAllFollowers.skip(logEndOffset);
    }

    /** Takes the present positions. {@code counted} is the bit set of the replicas that commits wait for. */
    void update(long counted, long logEndOffset, long nowMs) {
        FollowerProgress[] all = followers.all();
        long slowest = Long.MAX_VALUE;
        long fastest = Long.MIN_VALUE;
        int count = 0;
        isWaiting = false;
        for (int i = 0; i < all.length; i++) {
            if (all[i] == null) {
                continue;
            }
            long position = followers.position(all[i]);
            long others = followers.leastPosition(counted & ~(1L << i));
            boolean isComparable = all[i].isFollowingInSync() && !all[i].isThrottled();
            update(all[i].commitWait(), isComparable, position, others, logEndOffset, nowMs);
            if ((counted & (1L << i)) != 0) {
                slowest = Math.min(slowest, position);
                fastest = Math.max(fastest, position);
                count++;
            }
        }
        long own = followers.localPosition();
        update(ofLeader, count > 0, own, slowest, logEndOffset, nowMs);
        update(ofAllFollowers, count > 1, fastest, own, logEndOffset, nowMs);
    }

    private void update(
            CommitWaitTimer timer, boolean isComparable, long position, long others, long logEndOffset, long nowMs) {
        if (isComparable) {
            timer.update(position, others, logEndOffset, nowMs);
            isWaiting |= timer.isWaiting();
        } else {
            timer.skip(logEndOffset);
        }
    }

    boolean isWaiting() {
        return isWaiting;
    }

    void addTo(SlowCommitTally tally) {
        tally.count(followers.configuration().self(), ofLeader);
        tally.countAllFollowers(ofAllFollowers);
        for (FollowerProgress follower : followers.all()) {
            if (follower != null) {
                tally.count(follower.id(), follower.commitWait());
            }
        }
    }
}
