package io.lograft.broker.report;

import java.time.Duration;

/**
 * How one kind of observation becomes a finding.
 *
 * @param durationMin how long the observation must have lasted
 * @param subject replaces the observation's subject for a user who may not describe the cluster, and so gets none
 * @param verb says what is wrong with the subject; {@code %s} stands for the duration
 * @param advice empty if there is nothing to do
 */
public record ObservationRule(Duration durationMin, String subject, String verb, String advice) {
    /** Longer than a failover takes, and short enough for the gauge to show it before a client has waited for 30 seconds. */
    static final Duration UNSERVED_MIN = Duration.ofSeconds(15);

    /** For requests that keep failing or waiting. */
    public static final ObservationRule UNSERVED = new ObservationRule(UNSERVED_MIN, "are not served", "");

    /** Creates a rule whose subject is requests. */
    public ObservationRule(Duration durationMin, String verb, String advice) {
        this(durationMin, "requests", verb, advice);
    }
}
