package io.lograft.broker.replica;

/**
 * Which tombstones and transaction markers a follower can do without. The leader fixes these bounds when it accepts a
 * Follow request. Compaction continues during the session, so the leader asks before each message whether the follower
 * would still get a correct log from {@code sentOffset} on. If not, it refuses the follower, which then asks again.
 *
 * @param tombstonesNeededFrom the follower has no record that a tombstone below this offset deletes
 * @param goneBelowAtFollow compaction had removed the tombstones and markers below this offset before the session
 * @param compactedBelowAtFollow the follower was told that the batches below this offset are compacted
 */
record CompactionBounds(long tombstonesNeededFrom, long goneBelowAtFollow, long compactedBelowAtFollow) {
    static final CompactionBounds NONE = new CompactionBounds(0, 0, 0);

    /** Returns whether compaction may have removed a tombstone that the follower still needs. */
    boolean mayMissTombstone(long sentOffset, long tombstonesGoneBelow) {
        return sentOffset < tombstonesGoneBelow && tombstonesNeededFrom < tombstonesGoneBelow;
    }

    /**
     * Returns whether the follower may have a batch whose transaction marker was removed during this session. Unlike a
     * tombstone, a marker is needed even for a batch from the compacted part: without it the transaction stays open.
     */
    boolean mayMissMarker(long sentOffset, long markersGoneBelow) {
        return sentOffset < markersGoneBelow && goneBelowAtFollow < markersGoneBelow;
    }

    /** Returns whether a repair may have brought back superseded records that the follower would take for compacted. */
    boolean mayGetSupersededRecords(long sentOffset, long compactedBelow) {
        return Math.max(sentOffset, compactedBelow) < compactedBelowAtFollow;
    }
}
