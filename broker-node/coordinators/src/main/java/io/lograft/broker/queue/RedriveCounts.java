package io.lograft.broker.queue;

/**
 * Counts what a queue partition did with the dead letters of a redrive. Those not counted were skipped.
 *
 * @param offered those whose records are ready again
 * @param repeated those that an earlier attempt or redrive had already handled
 */
public record RedriveCounts(long offered, long repeated) {}
