package io.lograft.broker.log;

/**
 * How much one read of a log may return.
 *
 * @param bytesMax the maximum size of all batches together, unless the first one alone is larger
 * @param firstBatchBytesMax the maximum size of the first batch; if that batch is larger, the read returns nothing
 */
public record LogReadSizeLimit(int bytesMax, int firstBatchBytesMax) {}
