package io.lograft.broker.queue;

import io.lograft.model.Isolation;

/**
 * The settings of a queue that affect how it scans the log for records to deliver: per-key ordering, delayed delivery
 * and isolation level. Rereading an offset range must use the same settings as its first scan.
 *
 * @param readsAnyTime true if a record's delivery time header may have any supported format; false if it must be whole
 *     milliseconds, as in the stored state of a range that Lograft 0.3.0 has scanned
 */
public record QueueScanSettings(boolean isOrdered, boolean hasDelays, Isolation isolation, boolean readsAnyTime) {

    /** The header with the earliest time of a record's delivery. {@link QueueDeliveryTime} reads it. */
    public static final String DELIVER_AT_HEADER = "lograft-deliver-at";
}
