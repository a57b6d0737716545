package io.lograft.broker.log;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.List;

/**
 * Keeps a log's {@link AppendTimes}, and their file. Records get their time about once a second, so an append costs
 * nothing. The file is not fsynced: without it, records only look younger than they are. Owned by the partition loop.
 */
final class AppendTimeTracker {
    private static final String FILE = "/append-times";
    private static final long SAVE_INTERVAL_MS_MAX = 600_000;
    private static final int STEPS_PER_SAVE = 10;

    /**
     * How long a clock must have been behind the marks before it replaces them. Either may be wrong, and a wrong clock
     * would make all records look old.
     */
    private static final long CLOCK_DOUBT_MS = 86_400_000;

    private final PartitionFiles files;
    private AppendTimes times;
    private long saveAtMs = Long.MAX_VALUE;

    /** When the clock was first found to be behind the newest mark; Long.MAX_VALUE while it is not. */
    private long behindSinceMs = Long.MAX_VALUE;

    /** Whether a segment may have records that are older than its first local append. */
    private boolean hasCopiedSegments = true;

    /** No segment below {@link #cappedBelow} has a later last append than this. */
    private long cappedAtMs = Long.MAX_VALUE;

    private long cappedBelow;

    /** The log that is being copied. It is forgotten once this log has reached its end. */
    private SourceLogState source = SourceLogState.UNKNOWN;

    AppendTimeTracker(PartitionFiles files) throws IOException {
        this.files = files;
        this.times = read(files);
    }

    /** Returns the saved times, or none if the file is missing or damaged. */
    static AppendTimes read(PartitionFiles files) throws IOException {
        return CheckpointFile.read(files.store(), files.directory() + FILE)
                .flatMap(AppendTimes::parse)
                .orElse(AppendTimes.NONE);
    }

    AppendTimes times() {
        return times;
    }

    SourceLogState source() {
        return source;
    }

    void inherit(SourceLogState newSource, LogConfig config) {
        source = newSource;
        if (!source.appendTimes().isEmpty()) {
            times = times.with(source.appendTimes()).thinned(stepMs(config));
            hasCopiedSegments = true;
            saveAtMs = Math.min(saveAtMs, source.appendTimes().getFirst().timeMs() + saveIntervalMs(config));
        }
    }

    /** Returns the time from which the producer of a batch that is appended now counts as idle. */
    long producerTimeOf(BatchHeader batch, long nowMs) {
        Long atSource =
                batch.lastOffset() < source.endOffset() ? source.producerTimes().get(batch.producerId()) : null;
        return atSource == null ? times.timeOf(batch, nowMs) : Math.min(atSource, nowMs);
    }

    /** Gives a time to the records that have none. Returns true if the first appends of segments may have changed. */
    boolean update(List<Segment> segments, EpochHistory epochs, LogConfig config, long nowMs) {
        long end = segments.getLast().nextOffset();
        if (end >= source.endOffset()) {
            source = SourceLogState.UNKNOWN;
        }
        boolean isBehind = times.isAfter(nowMs);
        behindSinceMs = isBehind ? Math.min(behindSinceMs, nowMs) : Long.MAX_VALUE;
        if (isBehind && nowMs - behindSinceMs < CLOCK_DOUBT_MS) {
            return false;
        }
        capLastAppends(segments, nowMs);
        if (epochs.lastEpoch() >= 0 && (isBehind || !times.covers(epochs.lastEpoch(), end - 1))) {
            List<AppendTimes.Mark> marks = times.marks().isEmpty() ? ofClosed(segments, epochs, nowMs) : List.of();
            times = times.with(marks)
                    .with(List.of(new AppendTimes.Mark(epochs.lastEpoch(), end, nowMs)))
                    .thinned(stepMs(config));
            saveAtMs = Math.min(saveAtMs, nowMs + saveIntervalMs(config));
        }
        // During a copy each new segment would be old at once, and be closed at the next tick.
        if (hasCopiedSegments && !times.covers(epochs.lastEpoch(), end)) {
            hasCopiedSegments = false;
            for (Segment segment : segments) {
                segment.notBegunAfter(times.timeOf(epochs.epochAt(segment.baseOffset()), segment.baseOffset(), nowMs));
            }
            return true;
        }
        return false;
    }

    /** Corrects the times of a wrong clock. Older segments are visited only if the clock has gone back. */
    private void capLastAppends(List<Segment> segments, long nowMs) {
        long from = nowMs < cappedAtMs ? 0 : cappedBelow;
        for (Segment segment : segments.reversed()) {
            segment.notAppendedAfter(nowMs);
            if (segment.baseOffset() <= from) {
                break;
            }
        }
        cappedAtMs = nowMs;
        cappedBelow = segments.getLast().baseOffset();
    }

    /** Estimates the times of a log without the file. A file's time or a timestamp may be wrong, so the later counts. */
    private static List<AppendTimes.Mark> ofClosed(List<Segment> segments, EpochHistory epochs, long nowMs) {
        return segments.subList(0, segments.size() - 1).stream()
                .map(Segment::retained)
                .map(closed -> new AppendTimes.Mark(
                        epochs.epochAt(closed.nextOffset() - 1),
                        closed.nextOffset(),
                        Math.min(nowMs, Math.max(closed.lastAppendMs(), closed.maxTimestampMs()))))
                .toList();
    }

    private static long saveIntervalMs(LogConfig config) {
        return Math.min(SAVE_INTERVAL_MS_MAX, config.rollAgeMs());
    }

    private static long stepMs(LogConfig config) {
        return saveIntervalMs(config) / STEPS_PER_SAVE;
    }

    /**
     * Describes a segment for retention, with the time at which the partition got its last record. The timestamps of
     * damaged records are unknown, so they count as that time.
     */
    SegmentRetentionInfo retained(Segment segment, EpochHistory epochs) {
        SegmentRetentionInfo local = segment.retained();
        long last = local.nextOffset() - 1;
        long lastAppendMs = times.timeOf(epochs.epochAt(last), last, local.lastAppendMs());
        return new SegmentRetentionInfo(
                local.baseOffset(),
                local.nextOffset(),
                local.sizeBytes(),
                segment.damage().isEmpty() ? local.maxTimestampMs() : Math.max(local.maxTimestampMs(), lastAppendMs),
                lastAppendMs);
    }

    /** Returns for how long an updated tracker has nothing to do. A clock that is behind may catch up at any time. */
    long idleMs(long nowMs) {
        return times.isAfter(nowMs) ? 0 : saveAtMs - nowMs;
    }

    boolean isSaveDue(long nowMs) {
        return nowMs >= saveAtMs;
    }

    /** Writes the times if they have changed. */
    void save() throws IOException {
        if (saveAtMs == Long.MAX_VALUE) {
            return;
        }
        try {
            CheckpointFile.replaceWithoutFsync(files.store(), files.directory() + FILE, times.lines());
            saveAtMs = Long.MAX_VALUE;
        } catch (DiskFullException full) {
            saveAtMs += SAVE_INTERVAL_MS_MAX;
        }
    }
}
