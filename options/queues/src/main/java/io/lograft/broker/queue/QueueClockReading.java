package io.lograft.broker.queue;

/**
 * The current monotonic and wall-clock time, as passed to the state machine of a queue, which reads no clock itself.
 *
 * @param nowMs monotonic time, for record leases (acquisition locks)
 * @param wallMs time since the Unix epoch, for the due times of records, which must survive a leader change
 */
public record QueueClockReading(long nowMs, long wallMs) {}
