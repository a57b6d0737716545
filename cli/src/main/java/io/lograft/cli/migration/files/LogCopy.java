package io.lograft.cli.migration.files;

import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;

/**
 * One broker's copy of a partition.
 *
 * @param topicId as Kafka writes it, empty where the Kafka was so old that topics had none
 * @param segments the {@code .log} files, in the order of their offsets
 * @param logStart the first offset that is kept; the first segment may begin below, and with tiered storage above
 * @param lastEpoch epoch of the last leader, -1 where it is not known
 * @param isOfLograft its files do not tell whether remote storage has records below {@code logStart}
 * @param reliesOnJournal the copy is of a Lograft that did not stop cleanly, so its segments may lack the newest records
 */
public record LogCopy(
        Path directory,
        TopicPartition partition,
        String topicId,
        List<Path> segments,
        long logStart,
        int lastEpoch,
        boolean isOfLograft,
        boolean reliesOnJournal) {

    public LogCopy {
        segments = List.copyOf(segments);
    }

    /** The first offset that can be read here: with tiered storage older ones are elsewhere. */
    public long firstOffset() {
        return segments.isEmpty() ? logStart : Math.max(logStart, baseOffset(segments.get(0)));
    }

    /** The warning for a copy that relies on a journal, with its cure. */
    public String journalWarning() {
        return directory + " may lack records that only the journal has, because its broker did not stop cleanly. Let"
                + " that broker start and stop once; \"lograft log dump --verify\" shows whether any are missing";
    }

    /** The first offset that a segment may have, which its name tells. */
    static long baseOffset(Path segment) {
        return Long.parseLong(segment.getFileName().toString().substring(0, 20));
    }
}
