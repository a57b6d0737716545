package io.lograft.cli.migration.files;

import io.lograft.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Describes the files of one partition replica that {@code kafka import} reads. The files may come from a log directory
 * of Kafka or of Lograft.
 *
 * @param topicId the topic id in Kafka's text form; empty for a Kafka version without topic ids
 * @param segments the {@code .log} files, in offset order
 * @param logStart the log start offset. The first segment may begin below this offset or, with tiered storage, above it
 * @param lastEpoch the last leader epoch, or -1 if unknown
 * @param isOfLograft whether Lograft wrote the files. Lograft's files do not reveal whether remote storage has records
 *     below {@code logStart}
 * @param overlays each segment's data in Lograft's write-ahead journal, which may hold records that the segment file
 *     lacks; readable while the log directory is open
 * @param lacksJournal true if records may be missing, because a Lograft broker stopped uncleanly and its journal is
 *     absent or damaged
 */
public record KafkaReplicaFiles(
        Path directory,
        TopicPartition partition,
        String topicId,
        List<Path> segments,
        long logStart,
        int lastEpoch,
        boolean isOfLograft,
        Map<Path, JournalSegmentOverlay> overlays,
        boolean lacksJournal) {

    public KafkaReplicaFiles {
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
