package io.lograft.broker.replica;

import io.lograft.model.FlushMode;
import java.util.List;

/** The high watermark of one replica, whether it is leader or follower. Owned by: partition loop. */
final class HighWatermark {
    private long offset;
    private long published;

    HighWatermark(long offset) {
        this.offset = offset;
        this.published = offset;
    }

    long offset() {
        return offset;
    }

    /** Moves forward, never back (R4). */
    void advanceTo(long target) {
        offset = Math.max(offset, target);
    }

    /**
     * Lowers the high watermark after a truncation, as after an unclean election or the start-over of a replica that is
     * neither in sync nor eligible.
     */
    void lowerTo(long target) {
        offset = Math.min(offset, target);
    }

    /** Sets the high watermark after the log was emptied and restarted at this offset. */
    void restartAt(long target) {
        offset = target;
    }

    /**
     * Returns how far the log start may advance. Only committed records are deleted. They must also be flushed here,
     * unless the page cache counts, because a log that ends below its start after a power cut has no producer state.
     */
    long logStartMax(ReadOnlyReplicaLog log) {
        return Math.min(offset, position(log.logEndOffset(), log.flushedOffset(), log.flushMode() == FlushMode.OS));
    }

    /** Emits an effect if the high watermark has moved since the last call. */
    void publish(List<ReplicaEffect> effects) {
        if (offset != published) {
            published = offset;
            effects.add(new ReplicaEffect.HighWatermarkChanged(offset));
        }
    }

    /**
     * Returns the offset up to which a replica counts as holding records. That is its flushed offset, or its log end if
     * both the topic and the replica use flush mode OS.
     */
    static long position(long logEndOffset, long flushedOffset, boolean pageCacheCounts) {
        return pageCacheCounts ? logEndOffset : flushedOffset;
    }
}
