package io.lograft.broker.log;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts off the doubtful end of a corrupt log, so that a broker can open it again. The affected segments are first saved
 * in the {@link TruncatedLogArchive}. An interrupted repair can be repeated.
 */
final class LogRepair {
    private LogRepair() {}

    static RepairedLog run(
            LogRecovery.Archive archive,
            PartitionFiles files,
            JournalReplay replay,
            LogCheckpoints checkpoints,
            String damage,
            long nowMs)
            throws IOException {
        List<String> keptIn = new ArrayList<>();
        long end = Long.MAX_VALUE;
        while (true) {
            try {
                LogLoader.Opened opened = LogLoader.open(
                        files, LogConfig.DEFAULTS, replay.addTo(checkpoints).cutAt(end), nowMs);
                List<Segment> segments = opened.segments();
                for (Segment segment : segments) {
                    segment.close();
                }
                replay.finish();
                return new RepairedLog(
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
                keptIn.add(archive.keepFrom(end));
                files.writeTruncationPoint(end);
            }
        }
    }
}
