package io.lograft.metadata.command;

/** How well a replica can serve by the controller's verdicts, the best first. */
public enum Fitness {
    HEALTHY,
    /** It was sick, and shows no symptom now. */
    ON_PROBATION,
    /** It commits records, but slowly or not with every broker. */
    IMPAIRED,
    /** It commits nothing. */
    STALLED;

    public boolean isWorseThan(Fitness other) {
        return compareTo(other) > 0;
    }
}
