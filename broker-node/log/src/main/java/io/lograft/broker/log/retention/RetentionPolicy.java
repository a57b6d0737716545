package io.lograft.broker.log.retention;

import io.lograft.broker.log.config.RetentionConfig;
import java.util.List;
import java.util.OptionalLong;

/**
 * Computes a log's new start offset under time and size retention. It goes from the oldest segment to the newest, and
 * stops at the first that must be kept. It never passes the high watermark, and deletes the active segment only by age.
 *
 * <p>A segment's age is that of its greatest record timestamp. Producers' clocks may be wrong:
 *
 * <ul>
 *   <li>A timestamp in the future is replaced by the time of the last append. Otherwise the segment would stay for as
 *       long as that clock was ahead.
 *   <li>An old timestamp takes effect only {@link #GRACE_MS} after the last append, or after the retention time if that
 *       is shorter. So new records with old timestamps, from a wrong clock or a copy, can be read before they are
 *       deleted.
 * </ul>
 *
 * <p>The broker's clock may have been wrong too. Segments are written in order, so a segment's last append time is
 * capped at that of any later one.
 */
public final class RetentionPolicy {
    /** The least time that a segment stays after its last append, unless the retention time is shorter. */
    public static final long GRACE_MS = 24L * 60 * 60 * 1000;

    /** Erasing rewrites the rest of a file. This limits how often a record is written again, whatever segment.ms is. */
    private static final int ERASURES_PER_RETENTION = 16;

    private RetentionPolicy() {}

    /**
     * Where the log is to start; its present start where nothing is to go.
     *
     * @param segments all segments, the oldest first and the one that is written to last; at least one
     * @param nowMs the time; empty where it is not to be trusted, and nothing goes for its age
     */
    public static long logStart(
            List<SegmentRetentionInfo> segments, RetentionConfig retention, long highWatermark, OptionalLong nowMs) {
        long start = segments.getFirst().baseOffset();
        long sizeBytes =
                segments.stream().mapToLong(SegmentRetentionInfo::sizeBytes).sum();
        long[] lastAppends = lastAppends(segments);
        for (int i = 0; i < segments.size(); i++) {
            SegmentRetentionInfo segment = segments.get(i);
            boolean isActive = i == segments.size() - 1;
            boolean isSurplus =
                    retention.bytes() >= 0 && !isActive && sizeBytes - segment.sizeBytes() >= retention.bytes();
            boolean isOld = retention.ms() >= 0
                    && nowMs.isPresent()
                    && expiredForMs(segment.maxTimestampMs(), lastAppends[i], retention.ms(), nowMs.getAsLong()) >= 0;
            boolean isEmpty = segment.nextOffset() == segment.baseOffset();
            if (isEmpty || segment.nextOffset() > highWatermark || !(isSurplus || isOld)) {
                break;
            }
            start = segment.nextOffset();
            sizeBytes -= segment.sizeBytes();
        }
        return start;
    }

    /** Returns, for each segment, the latest time at which it can have been appended to. */
    private static long[] lastAppends(List<SegmentRetentionInfo> segments) {
        long[] latest = new long[segments.size()];
        long bound = Long.MAX_VALUE;
        for (int i = latest.length - 1; i >= 0; i--) {
            SegmentRetentionInfo segment = segments.get(i);
            if (segment.nextOffset() > segment.baseOffset()) {
                bound = Math.min(bound, segment.lastAppendMs());
            }
            latest[i] = bound;
        }
        return latest;
    }

    /** Returns for how long a segment or batch has been expired, which is negative if it must be kept. */
    static long expiredForMs(long maxTimestampMs, long lastAppendMs, long retentionMs, long nowMs) {
        if (lastAppendMs > nowMs) {
            return -1;
        }
        boolean isBelievable = maxTimestampMs >= 0 && maxTimestampMs <= nowMs;
        long newestMs = isBelievable ? maxTimestampMs : lastAppendMs;
        return Math.min(nowMs - newestMs - retentionMs, nowMs - lastAppendMs - Math.min(retentionMs, GRACE_MS));
    }

    /** Returns for how long the bytes of expired records may stay in a file that also has newer records. */
    public static long eraseDelayMs(long retentionMs, long segmentMs) {
        return Math.max(segmentMs, retentionMs / ERASURES_PER_RETENTION);
    }
}
