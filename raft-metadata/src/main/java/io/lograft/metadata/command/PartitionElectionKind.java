package io.lograft.metadata.command;

/** The kinds of partition leader election that an operator or the controller can request. */
public enum PartitionElectionKind {
    /** Elects the first replica of the assignment, if it is in sync. No record is lost. */
    PREFERRED,
    /**
     * Elects a live replica of a leaderless partition, although committed records may be lost (P6: only an operator's
     * explicit command does this).
     */
    UNCLEAN,
    /**
     * Elects the restarted replica with the longest log, although no spare report confirms it. The controller requests
     * this once it has waited for {@code leader.election.wait.ms}.
     */
    AFTER_WAIT
}
