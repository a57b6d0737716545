package io.lograft.broker.log;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts off the doubtful end of a corrupt log, so that a broker can open it again. The affected segments are first saved
 * in the {@link TruncatedLogArchive}. An interrupted repair can be repeated.
 */
public final class LogRepair {
    /**
     * The result of repairing a corrupt log.
     *
     * @param damage why the log could not be opened
     * @param keptIn where the truncated segments were saved; empty if nothing had to be truncated
     * @param damagedRanges the damage before the log end, which the broker will try to fill from other copies
     */
    public record Repaired(String damage, long logEndOffset, List<String> keptIn, List<DamagedRange> damagedRanges) {}

    private LogRepair() {}

    static Repaired run(
            TopicPartition name,
            PartitionFiles files,
            JournalReplay replay,
            LogRecovery.Checkpoints checkpoints,
            String damage,
            long nowMs)
            throws IOException {
        List<String> keptIn = new ArrayList<>();
        long end = Long.MAX_VALUE;
        while (true) {
            try {
                LogRecovery.Opened opened = LogRecovery.open(
                        files, LogConfig.DEFAULTS, replay.addTo(checkpoints).cutAt(end), nowMs);
                List<Segment> segments = opened.segments();
                for (Segment segment : segments) {
                    segment.close();
                }
                replay.finish();
                return new Repaired(
                        damage,
                        segments.getLast().nextOffset(),
                        keptIn,
                        opened.damage().from(opened.logStartOffset()));
            } catch (CorruptLogException found) {
                // A lower end makes the recovery read more, so it may find earlier damage.
                if (found.offset() >= end) {
                    throw found;
                }
                end = found.offset();
                keptIn.add(new TruncatedLogArchive(files.store())
                        .keep(name, files.readMetadata().orElseThrow(() -> found), segmentsFrom(files, end)));
                files.writeTruncationPoint(end);
            }
        }
    }

    private static List<TruncatedLogArchive.Part> segmentsFrom(PartitionFiles files, long offset) throws IOException {
        List<TruncatedLogArchive.Part> parts = new ArrayList<>();
        for (long base : files.offsets(PartitionFiles.LOG_SUFFIX)) {
            if (base <= offset) {
                parts.clear();
            }
            String path = files.path(base, PartitionFiles.LOG_SUFFIX);
            parts.add(new TruncatedLogArchive.Part(path, 0, files.store().sizeBytes(path), base));
        }
        return parts;
    }
}
