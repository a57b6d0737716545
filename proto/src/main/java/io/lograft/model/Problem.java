package io.lograft.model;

/** The kinds of cluster health problem that the metadata reveals. */
public enum Problem {
    NO_CONTROLLER,
    BROKER_NOT_LIVE,
    DIRECTORY_OFFLINE,
    DIRECTORY_FULL,
    /** A partition has no leader. */
    OFFLINE,
    /** A partition refuses records with acks=all. */
    BELOW_MINIMUM,
    UNDER_REPLICATED,
    /** The metadata quorum has fewer voters than it should. */
    VOTER_MISSING,
    /** Kafka clients cannot reach a broker that leads partitions. */
    LEADER_UNREACHABLE,
    /** A live broker or one of its log directories is sick, or on probation. */
    BROKER_SICK
}
