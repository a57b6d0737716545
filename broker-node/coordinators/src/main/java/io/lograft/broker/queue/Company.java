package io.lograft.broker.queue;

/**
 * What a worker runs beside the records that it asks for. Only the worker knows that, because it may have records from
 * several leaders. A <i>lone attempt</i> is the last attempt of a record whose worker was lost during the attempt before.
 */
public enum Company {
    /** The client does not say, so it gets lone attempts like other last attempts. */
    UNKNOWN,
    /** Other records may run beside them. It gets no lone attempt, but is told if one waits. */
    SHARED,
    /** It finishes its records to make room for a lone attempt. It gets nothing, but is told if one still waits. */
    DRAINING,
    /** It holds no record, and takes no other until this one is settled. It gets one lone attempt, or nothing. */
    ALONE
}
