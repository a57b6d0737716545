package io.lograft.metadata.command;

/**
 * How healthy a replica is, according to the controller's stored assessments (health verdicts) of the replica's broker
 * and log directory. The constants are ordered from best to worst.
 */
public enum ReplicaHealthLevel {
    HEALTHY,
    /** It was sick, and shows no symptom now. */
    ON_PROBATION,
    /** It commits records, but slowly or not with every broker. */
    IMPAIRED,
    /** It commits nothing. */
    STALLED;

    public boolean isWorseThan(ReplicaHealthLevel other) {
        return compareTo(other) > 0;
    }
}
