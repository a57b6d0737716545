package io.lograft.broker.queue;

/**
 * What a partition has done with the letters of a redrive. The other letters were skipped.
 *
 * @param offered their records are ready again
 * @param repeated an earlier attempt or redrive had taken them
 */
public record LettersTaken(long offered, long repeated) {}
