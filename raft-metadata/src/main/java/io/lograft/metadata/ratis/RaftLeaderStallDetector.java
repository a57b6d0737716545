package io.lograft.metadata.ratis;

/**
 * Detects that the Raft leader's own disk has stalled, so that the leader can transfer its leadership. Such a leader
 * commits nothing, but its heartbeats prevent an election. A stall counts only if another voter has stored more
 * entries, since otherwise no voter would be a better leader. Does no I/O. Not thread-safe.
 */
final class RaftLeaderStallDetector {
    static final long STALL_TIMEOUT_MS = 2_000;

    private boolean wasBehind;
    private long flushedIndex;
    private long sinceMs;

    /**
     * Returns true if the leader should transfer its leadership now. Call it several times within
     * {@link #STALL_TIMEOUT_MS}.
     */
    boolean observe(QuorumStatus status, long nowMs) {
        long own = status.leader()
                .flatMap(status::of)
                .map(QuorumStatus.VoterStatus::matchIndex)
                .orElse(Long.MAX_VALUE);
        boolean isBehind = status.successors().stream().anyMatch(voter -> voter.matchIndex() > own);
        boolean isStuck = isBehind && wasBehind && own == flushedIndex;
        boolean isDue = isStuck && nowMs - sinceMs >= STALL_TIMEOUT_MS;
        if (!isStuck || isDue) {
            sinceMs = nowMs;
        }
        wasBehind = isBehind;
        flushedIndex = own;
        return isDue;
    }
}
