package io.lograft.broker.log.cache;

import java.nio.ByteBuffer;

/**
 * One or more whole batches that follow each other in a log, and are verified.
 *
 * @param bytes shared by all readers, which change neither its content nor its position
 */
public record BatchRun(long baseOffset, long nextOffset, ByteBuffer bytes) {}
