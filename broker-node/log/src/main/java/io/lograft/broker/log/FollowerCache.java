package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;

/**
 * Decides what a follower without consumers gives back of the page cache. Its copy would take as much memory as the
 * leader's; and pages that were just freed are cheaper to write to than others. Owned by the partition loop.
 */
final class FollowerCache {
    /** The end of each segment stays; that of the last one is for consumers and the other followers if this replica comes to lead. */
    static final int KEPT_BYTES = 4 << 20;

    static final int STEP_BYTES = 2 << 20;

    /** The first bytes of a file, to be evicted once they are flushed. */
    record Eviction(LogFile file, int bytes) {}

    private LogFile file;
    private int evictedBytes;
    private Eviction due;

    /** A follower's segment has grown to this size. */
    void followed(LogFile segment, int sizeBytes) {
        int unwantedBytes = sizeBytes - KEPT_BYTES;
        if (!segment.equals(file) || unwantedBytes < evictedBytes) {
            file = segment;
            evictedBytes = 0;
        }
        if (unwantedBytes - evictedBytes >= STEP_BYTES) {
            evictedBytes = unwantedBytes;
            due = new Eviction(segment, unwantedBytes);
        }
    }

    /** For the flush round that begins; null if nothing is due. */
    Eviction take() {
        Eviction taken = due;
        due = null;
        return taken;
    }
}
