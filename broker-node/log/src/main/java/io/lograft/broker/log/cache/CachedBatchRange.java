package io.lograft.broker.log.cache;

import java.nio.ByteBuffer;

/**
 * One or more consecutive, verified batches of a log, as the {@link SegmentReadCache} holds them.
 *
 * @param bytes shared by all readers, which must change neither its content nor its position
 */
public record CachedBatchRange(long baseOffset, long nextOffset, ByteBuffer bytes) {}
