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
 */
public record LogCopy(
        Path directory, TopicPartition partition, String topicId, List<Path> segments, long logStart, int lastEpoch) {

    public LogCopy {
        segments = List.copyOf(segments);
    }

    /** The first offset that can be read here: with tiered storage older ones are elsewhere. */
    public long firstOffset() {
        return segments.isEmpty() ? logStart : Math.max(logStart, baseOffset(segments.get(0)));
    }

    /** The first offset that a segment may have, which its name tells. */
    static long baseOffset(Path segment) {
        return Long.parseLong(segment.getFileName().toString().substring(0, 20));
    }
}
