package io.lograft.broker.queue;

/**
 * An inclusive range of offsets that a queue worker has leased. Every offset in it has a record.
 *
 * @param attempt 1 for the first delivery
 */
public record QueueLeasedRange(long first, long last, int attempt) {}
