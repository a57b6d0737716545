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
                    && isOld(segment, lastAppends[i], retention.ms(), nowMs.getAsLong());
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
            if (segment.sizeBytes() > 0) {
                bound = Math.min(bound, segment.lastAppendMs());
            }
            latest[i] = bound;
        }
        return latest;
    }

    private static boolean isOld(SegmentRetentionInfo segment, long lastAppendMs, long retentionMs, long nowMs) {
        boolean isBelievable = segment.maxTimestampMs() >= 0 && segment.maxTimestampMs() <= nowMs;
        long newestMs = isBelievable ? segment.maxTimestampMs() : lastAppendMs;
        return nowMs - newestMs >= retentionMs && nowMs - lastAppendMs >= Math.min(retentionMs, GRACE_MS);
    }
}
