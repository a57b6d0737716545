package io.lograft.metadata.ratis;

/**
 * Notices a leader whose own disk holds up the quorum. Such a leader commits nothing, while its heartbeats keep the
 * others from an election. If no other voter has stored more, none would do better. Pure; for one thread.
 */
final class StuckLeaderLog {
    static final long PATIENCE_MS = 2_000;

    private boolean wasBehind;
    private long flushedIndex;
    private long sinceMs;

    /** True if the leader should hand over now. It is called several times within {@link #PATIENCE_MS}. */
    boolean observe(QuorumStatus status, long nowMs) {
        long own = status.leader()
                .flatMap(status::of)
                .map(QuorumStatus.VoterStatus::matchIndex)
                .orElse(Long.MAX_VALUE);
        boolean isBehind = status.successors().stream().anyMatch(voter -> voter.matchIndex() > own);
        boolean isStuck = isBehind && wasBehind && own == flushedIndex;
        boolean isDue = isStuck && nowMs - sinceMs >= PATIENCE_MS;
        if (!isStuck || isDue) {
            sinceMs = nowMs;
        }
        wasBehind = isBehind;
        flushedIndex = own;
        return isDue;
    }
}
