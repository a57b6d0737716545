package io.lograft.metadata.ratis;

/**
 * The timeouts and intervals of the metadata quorum, in milliseconds.
 *
 * @param electionMinMs the minimum election timeout; heartbeats are sent at half of it
 * @param electionMaxMs the maximum election timeout
 * @param firstElectionMinMs the minimum election timeout just after a start, when there may be no leader; a candidate
 *     waits as long for votes
 * @param firstElectionMaxMs the maximum election timeout just after a start
 * @param submitTimeoutMs after this, a submitted command's outcome is reported as unknown
 * @param noOpPeriodMs how often a leader writes a no-op, so that a gap in an idle follower's log is found and repaired
 * @param snapshotPeriodMs how often a checkpoint is created, even if there were few commands
 * @param restartWaitMs how long a restarted voter waits for another voter that does not answer
 */
public record QuorumTimings(
        int electionMinMs,
        int electionMaxMs,
        int firstElectionMinMs,
        int firstElectionMaxMs,
        int submitTimeoutMs,
        int noOpPeriodMs,
        int snapshotPeriodMs,
        long restartWaitMs) {
    /** The default of {@link #restartWaitMs}. */
    private static final long RESTART_WAIT_MS = 10_000;

    /** The leader asks each voter at least this often, which leaves the voter as much time to respond. */
    private static final int CONTACT_PERIOD_MS_MAX = (int) (QuorumStatus.SILENT_MS_MAX / 2);

    /**
     * A quorum of one has no other voter to wait for when it starts. Its election timeout matters once it has grown,
     * and must be that of the others then: a voter with a shorter one would stand for election between two heartbeats.
     */
    public static QuorumTimings single() {
        return new QuorumTimings(400, 800, 10, 20, 10_000, 10_000, 600_000, RESTART_WAIT_MS);
    }

    /**
     * Returns the timings for several voters: as short as a busy two-core machine allows without needless elections.
     * The first timeout has a wide range, because the voters start together and new processes are slow to respond to
     * the first candidate.
     */
    public static QuorumTimings several() {
        return new QuorumTimings(400, 800, 100, 2_000, 10_000, 10_000, 600_000, RESTART_WAIT_MS);
    }

    /**
     * Returns these timings with another election timeout. A long one makes heartbeats so rare that a healthy voter
     * would count as silent between two of them, so the leader then asks the voters with more frequent no-ops. Ratis has
     * no setting for the heartbeats, and a barrier sends none.
     */
    public QuorumTimings withElectionTimeout(int minMs, int maxMs) {
        return new QuorumTimings(
                minMs,
                maxMs,
                Math.min(minMs, firstElectionMinMs),
                firstElectionMaxMs,
                submitTimeoutMs,
                minMs / 2 > CONTACT_PERIOD_MS_MAX ? CONTACT_PERIOD_MS_MAX : noOpPeriodMs,
                snapshotPeriodMs,
                restartWaitMs);
    }

    /** Returns these timings with another wait after a restart. */
    public QuorumTimings withRestartWait(long waitMs) {
        return new QuorumTimings(
                electionMinMs,
                electionMaxMs,
                firstElectionMinMs,
                firstElectionMaxMs,
                submitTimeoutMs,
                noOpPeriodMs,
                snapshotPeriodMs,
                waitMs);
    }
}
