package io.lograft.broker.queue;

import io.lograft.model.Isolation;

/**
 * The queue settings that affect how the log is scanned: key order, delays and isolation level. Rereading a range must
 * use the same settings as its first scan.
 *
 * @param readsAnyTime false if a delay must be whole milliseconds, as it must for brokers of 0.3.0
 */
public record QueueScanSettings(boolean isOrdered, boolean hasDelays, Isolation isolation, boolean readsAnyTime) {

    /** The header with the earliest time of a record's delivery. {@link QueueDeliveryTime} reads it. */
    public static final String DELIVER_AT_HEADER = "lograft-deliver-at";
}
