package io.lograft.broker.mirror;

import java.nio.ByteBuffer;
import java.util.List;

/** The source cluster's response to a mirror's fetch of one partition. */
public sealed interface MirrorFetchResult {
    default int sizeBytes() {
        return this instanceof Records records ? records.bytes().remaining() : 0;
    }

    /**
     * Records below the last stable offset.
     *
     * @param bytes in any of Kafka's formats. The first batch may begin before the offset, and the last may be cut off
     * @param logStartOffset -1 if the source does not tell it
     */
    record Records(
            ByteBuffer bytes, List<Aborted> aborted, long logStartOffset, long lastStableOffset, long highWatermark)
            implements MirrorFetchResult {}

    /** A transaction whose batches are among the records. */
    record Aborted(long producerId, long firstOffset) {}

    /** The offset is below the log start, or above the log end. */
    record OutOfRange(long logStartOffset) implements MirrorFetchResult {}

    /** The epoch of the last batch that was read ends at this offset, which is before the one asked for. */
    record Diverged(long endOffset) implements MirrorFetchResult {}

    /** The source has sent nothing, because the mirror is over its quota there. The connection waits by itself. */
    record Throttled() implements MirrorFetchResult {}

    /** A possibly transient error, such as a leader change. */
    record Unavailable(String reason) implements MirrorFetchResult {}
}
