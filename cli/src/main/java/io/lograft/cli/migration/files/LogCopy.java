package io.lograft.cli.migration.files;

import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One broker's copy of a partition.
 *
 * @param topicId as Kafka writes it, empty where the Kafka was so old that topics had none
 * @param segments the {@code .log} files, in the order of their offsets
 * @param logStart the first offset that is kept; the first segment may begin below, and with tiered storage above
 * @param lastEpoch epoch of the last leader, -1 where it is not known
 * @param isOfLograft its files do not tell whether remote storage has records below {@code logStart}
 * @param overlays for each segment. They can be read while the log directory is open
 * @param lacksJournal the copy is of a Lograft that did not stop cleanly, and its journal is missing or damaged
 */
public record LogCopy(
        Path directory,
        TopicPartition partition,
        String topicId,
        List<Path> segments,
        long logStart,
        int lastEpoch,
        boolean isOfLograft,
        Map<Path, SegmentOverlay> overlays,
        boolean lacksJournal) {

    public LogCopy {
        segments = List.copyOf(segments);
    }

    /** The first offset that can be read here: with tiered storage older ones are elsewhere. */
    public long firstOffset() {
        return segments.isEmpty() ? logStart : Math.max(logStart, baseOffset(segments.get(0)));
    }

    /** The warning for a copy that lacks its journal, with its cure. */
    public String journalWarning() {
        return directory + " may lack records that only the journal has, and that is missing or damaged."
                + " Copy the whole log directory, or use another broker's";
    }

    /** The first offset that a segment may have, which its name tells. */
    static long baseOffset(Path segment) {
        return Long.parseLong(segment.getFileName().toString().substring(0, 20));
    }
}
