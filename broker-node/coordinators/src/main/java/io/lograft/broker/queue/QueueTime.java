package io.lograft.broker.queue;

/**
 * The time of one decision.
 *
 * @param nowMs monotonic, for leases
 * @param wallMs since the Unix epoch, for due times, which outlive a leader
 */
public record QueueTime(long nowMs, long wallMs) {}
