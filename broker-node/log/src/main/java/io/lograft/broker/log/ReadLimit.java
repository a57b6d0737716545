package io.lograft.broker.log;

/**
 * How much one read of a log may return.
 *
 * @param bytesMax of all batches together, unless the first one alone is larger
 * @param firstBatchBytesMax a larger first batch is not read, and the read returns nothing
 */
public record ReadLimit(int bytesMax, int firstBatchBytesMax) {}
