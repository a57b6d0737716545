package io.lograft.broker.queue;

/**
 * Whether a queue worker would process the next record alone or alongside other records. Leaders use this to isolate a
 * record that may be crashing workers. The worker has to report the value itself, because it may hold records from
 * several leaders.
 *
 * <p>The delivery to be isolated is called a <i>lone attempt</i>: the last allowed delivery of a record whose worker
 * was lost during the previous delivery.
 */
public enum WorkerIsolation {
    /** The client does not report it, so it gets lone attempts like other last attempts. */
    UNKNOWN,
    /** The worker may run other records concurrently. It gets no lone attempt, but is notified if one waits. */
    SHARED,
    /**
     * The worker is finishing its records to make room for a lone attempt. It gets nothing, but is notified if one
     * still waits.
     */
    DRAINING,
    /**
     * The worker holds no record, and takes no other until this one is settled. It gets one lone attempt, or nothing.
     */
    ALONE
}
