package io.lograft.broker.queue;

/**
 * Records that a worker has acquired. Each offset from the first to the last has a record.
 *
 * @param attempt 1 for the first delivery
 */
public record LeasedSpan(long first, long last, int attempt) {}
