package io.lograft.broker.queue;

import io.lograft.model.Isolation;

/** The settings that decide what a scan does with a record. A second reading of the log must follow the same rules. */
public record ScanRules(boolean isOrdered, boolean hasDelays, Isolation isolation) {

    /** The header with the earliest time of a record's delivery: milliseconds since the Unix epoch, as text. */
    public static final String DELIVER_AT_HEADER = "lograft-deliver-at";
}
