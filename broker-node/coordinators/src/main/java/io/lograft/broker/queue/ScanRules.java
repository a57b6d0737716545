package io.lograft.broker.queue;

import io.lograft.model.Isolation;

/**
 * The settings that decide what a scan does with a record. A second reading of the log must follow the same rules.
 *
 * @param readsAnyTime false if a delay must be whole milliseconds, as it must for brokers of 0.3.0
 */
public record ScanRules(boolean isOrdered, boolean hasDelays, Isolation isolation, boolean readsAnyTime) {

    /** The header with the earliest time of a record's delivery. {@link DeliveryTime} reads it. */
    public static final String DELIVER_AT_HEADER = "lograft-deliver-at";
}
