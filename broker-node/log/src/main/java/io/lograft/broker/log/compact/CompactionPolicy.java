package io.lograft.broker.log.compact;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import java.util.List;

/**
 * Decides how much of a log is dirty (not compacted yet), and whether a compaction is due, by the rules of Kafka's log
 * cleaner. Pure.
 */
public final class CompactionPolicy {
    private CompactionPolicy() {}

    /**
     * The part of a log that is to be compacted.
     *
     * @param dirtyFrom all below is compacted
     * @param end up to where it may be compacted now; not above {@code dirtyFrom} if there is nothing to do
     * @param cleanBytes size of the log below {@code dirtyFrom}
     * @param dirtyBytes size of the log between the two offsets
     * @param lagMs age of the oldest record between them, 0 if there is none
     * @param isDue true if it should be done now
     * @param eraseBelow if positive, the run compacts no keys, and only erases the records below this offset
     */
    public record Plan(
            long dirtyFrom, long end, long cleanBytes, long dirtyBytes, long lagMs, boolean isDue, long eraseBelow) {

        /** Plans to erase a log's first segment below the log start. */
        public static Plan ofErasure(CompactionSegmentInfo first, long logStartOffset) {
            return new Plan(first.nextOffset(), first.nextOffset(), first.sizeBytes(), 0, 0, true, logStartOffset);
        }

        public boolean isErasure() {
            return eraseBelow > 0;
        }

        /** Share of the log up to the end that is dirty; 0 for nothing. */
        public double dirtyRatio() {
            long all = cleanBytes + dirtyBytes;
            return all == 0 ? 0 : (double) dirtyBytes / all;
        }

        /**
         * Returns a plan that is also due once tombstones have expired. Nothing else would trigger compaction of an
         * idle log.
         */
        public Plan orOnceTombstonesMayGo(long horizonMs, long nowMs) {
            boolean mayGo = horizonMs <= nowMs && cleanBytes > 0;
            return new Plan(dirtyFrom, end, cleanBytes, dirtyBytes, lagMs, isDue || mayGo, 0);
        }

        /** Returns a plan that is also due if it reaches an offset to which the log is not compacted yet. */
        public Plan orToReach(long offset) {
            return new Plan(
                    dirtyFrom, end, cleanBytes, dirtyBytes, lagMs, isDue || (dirtyFrom < offset && offset <= end), 0);
        }
    }

    /**
     * Plans a compaction from a log's closed segments, in ascending order.
     *
     * @param stableEnd the first offset that must not be touched, because it is uncommitted or unflushed
     * @param cleanedTo the offset up to which the log is already compacted
     */
    public static Plan plan(
            List<CompactionSegmentInfo> segments, long stableEnd, long cleanedTo, CompactionConfig rules, long nowMs) {
        long end = segments.isEmpty() ? 0 : segments.getFirst().baseOffset();
        long start = Math.max(end, cleanedTo);
        long cleanBytes = 0;
        long dirtyBytes = 0;
        long oldestMs = Long.MAX_VALUE;
        for (CompactionSegmentInfo segment : segments) {
            boolean isYoung = rules.lagMinMs() > 0 && segment.maxTimestampMs() > nowMs - rules.lagMinMs();
            if (segment.nextOffset() > stableEnd || (isYoung && segment.nextOffset() > start)) {
                break;
            }
            end = segment.nextOffset();
            long clean = cleanPart(segment, start);
            cleanBytes += clean;
            dirtyBytes += segment.sizeBytes() - clean;
            if (segment.nextOffset() > start && segment.firstTimestampMs() >= 0) {
                oldestMs = Math.min(oldestMs, segment.firstTimestampMs());
            }
        }
        long lagMs = oldestMs == Long.MAX_VALUE ? 0 : Math.max(0, nowMs - oldestMs);
        Plan plan = new Plan(start, end, cleanBytes, dirtyBytes, lagMs, false, 0);
        boolean isDue = end > start
                && dirtyBytes > 0
                && (plan.dirtyRatio() > rules.dirtyRatioMin() || lagMs > rules.lagMaxMs());
        return new Plan(start, end, cleanBytes, dirtyBytes, lagMs, isDue, 0);
    }

    /**
     * Returns the offset at which a hold stops compaction. A held segment is compacted once it could have been for the
     * hold's delay. What is compacted already is not held, so that its tombstones still go.
     */
    public static long heldFrom(
            List<SegmentRetentionInfo> segments, long cleanedTo, CleanupConfig cleanup, long nowMs) {
        long lagMinMs = cleanup.compaction().lagMinMs();
        long beforeDelayMs = nowMs - cleanup.hold().delayMs();
        return segments.stream()
                .filter(segment -> segment.nextOffset()
                        > Math.max(cleanedTo, cleanup.hold().fromOffset()))
                .filter(segment -> segment.lastAppendMs() > beforeDelayMs
                        || (lagMinMs > 0 && segment.maxTimestampMs() > beforeDelayMs - lagMinMs))
                .mapToLong(SegmentRetentionInfo::baseOffset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** A compaction with little memory may have stopped within a segment: its bytes are shared out by offsets. */
    private static long cleanPart(CompactionSegmentInfo segment, long start) {
        long offsets = segment.nextOffset() - segment.baseOffset();
        long below = Math.clamp(start - segment.baseOffset(), 0, Math.max(0, offsets));
        return offsets <= 0 || below == offsets
                ? segment.sizeBytes()
                : (long) ((double) segment.sizeBytes() * below / offsets);
    }
}
