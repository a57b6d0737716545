package io.lograft.broker.replica;

/**
 * Limits how long a follower serves consumers without a message from its leader. An isolated follower learns neither of
 * new records nor that it has left the ISR, so without this limit its consumers would wait forever.
 *
 * <p>The time limit (the lease) applies only while there are consumers, because only then does the leader of an idle
 * partition send messages. Owned by: partition loop.
 */
final class FollowerReadLease {
    /** How many messages a leader sends at least in the time of one lease. */
    static final int RENEWALS = 4;

    private final long durationMs;
    private boolean hasReaders;
    private boolean isExpired;
    private long startMs;

    FollowerReadLease(long durationMs) {
        this.durationMs = durationMs;
    }

    void readersChanged(boolean arePresent, long nowMs) {
        if (arePresent && !hasReaders) {
            startMs = nowMs;
        }
        hasReaders = arePresent;
    }

    /** Renews the lease, after a message from the leader has shown that this replica has all committed records. */
    void renew(long nowMs) {
        startMs = nowMs;
        isExpired = false;
    }

    void check(long nowMs) {
        isExpired |= nowMs >= deadlineMs();
    }

    long deadlineMs() {
        return hasReaders && !isExpired ? startMs + durationMs : Long.MAX_VALUE;
    }

    FollowerReadState state() {
        if (isExpired) {
            return FollowerReadState.REFUSED;
        }
        return hasReaders ? FollowerReadState.PRESENT : FollowerReadState.WELCOME;
    }
}
