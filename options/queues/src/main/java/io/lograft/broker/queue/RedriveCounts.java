package io.lograft.broker.queue;

/**
 * Counts what a queue partition did during a redrive, which delivers dead-lettered records again. A dead letter that is
 * in neither count was skipped.
 *
 * @param offered the dead letters whose records are ready for delivery again
 * @param repeated the dead letters that an earlier attempt or redrive had already handled
 */
public record RedriveCounts(long offered, long repeated) {}
