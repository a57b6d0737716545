package io.lograft.metadata.command;

/** The kinds of partition leader election that an operator can request. */
public enum PartitionElectionKind {
    /** Elects the first replica of the assignment, if it is in sync. No record is lost. */
    PREFERRED,
    /**
     * Elects a live replica of a leaderless partition, although committed records may be lost (P6: only an operator's
     * explicit command does this).
     */
    UNCLEAN
}
