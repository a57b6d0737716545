package io.lograft.broker.log;

/**
 * Consecutive intact batches of one segment whose headers state the same leader epoch.
 *
 * @param position where the first of them begins in the file
 */
public record EpochRun(int epoch, long firstOffset, long nextOffset, int batchCount, long position) {}
