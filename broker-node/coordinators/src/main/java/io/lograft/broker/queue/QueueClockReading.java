package io.lograft.broker.queue;

/**
 * The monotonic and wall-clock time that is passed into a queue's pure core.
 *
 * @param nowMs monotonic, for leases
 * @param wallMs since the Unix epoch, for due times, which outlive a leader
 */
public record QueueClockReading(long nowMs, long wallMs) {}
