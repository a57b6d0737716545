package io.lograft.broker.schema.records;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.schema.records.TopicSchemaIdScanner.PartitionRange;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Caches the results of scanning topics for the schema ids that their records use: how far each partition was read, and
 * the last offset at which each id occurs. So a scan that has timed out can resume where it stopped, and later scans
 * read only new records. Does no I/O. Only one thread at a time may use it.
 */
final class SchemaUsageIndex {
    static final int IDS_PER_PARTITION_MAX = 10_000;

    /** An id in the keys or the values of a topic. */
    record Use(String topic, KeyOrValue part, String id) {}

    private static final class Progress {
        private final Object history;
        private final Map<Use, Long> lastOffsets = new HashMap<>();
        private long nextOffset;

        /** The last offset whose id there was no room for. */
        private long overflowOffset = -1;

        Progress(Object history) {
            this.history = history;
        }
    }

    private final Map<TopicPartition, Progress> partitions = new HashMap<>();

    /** The part of the extent that is still to be read; empty if there is none, or if its leader does not answer. */
    Optional<PartitionRange> unread(PartitionRange range) {
        if (range.endOffset() == PartitionRange.UNKNOWN) {
            return Optional.empty();
        }
        Progress progress = partitions.compute(
                range.partition(),
                (partition, known) -> (known != null
                                && known.history.equals(range.history())
                                && known.nextOffset <= range.endOffset())
                        ? known
                        : new Progress(range.history()));
        progress.nextOffset = Math.max(progress.nextOffset, range.startOffset());
        return Optional.of(new PartitionRange(
                        range.partition(),
                        range.history(),
                        progress.nextOffset,
                        range.endOffset(),
                        range.isCompacted()))
                .filter(rest -> rest.startOffset() < rest.endOffset());
    }

    void add(TopicPartition partition, long offset, KeyOrValue part, String id) {
        Progress progress = partitions.get(partition);
        Use use = new Use(partition.topic(), part, id);
        if (progress.lastOffsets.size() < IDS_PER_PARTITION_MAX || progress.lastOffsets.containsKey(use)) {
            progress.lastOffsets.put(use, offset);
        } else {
            progress.overflowOffset = offset;
        }
    }

    void reached(TopicPartition partition, long offset) {
        partitions.get(partition).nextOffset = offset;
    }

    /** The ids that were found in the records that the partition still has. */
    Stream<Use> uses(PartitionRange range) {
        return progress(range).stream()
                .flatMap(progress -> progress.lastOffsets.entrySet().stream())
                .filter(last -> last.getValue() >= range.startOffset())
                .map(Map.Entry::getKey);
    }

    /** Returns true if {@link #uses} lists every schema id in this range of the partition. */
    boolean isComplete(PartitionRange range) {
        return progress(range)
                .filter(progress ->
                        progress.nextOffset >= range.endOffset() && progress.overflowOffset < range.startOffset())
                .isPresent();
    }

    private Optional<Progress> progress(PartitionRange range) {
        return Optional.ofNullable(partitions.get(range.partition()))
                .filter(known -> known.history.equals(range.history()));
    }

    /**
     * Discards the results for compacted partitions that have matches, because compaction can remove those records
     * without moving the log start.
     */
    void invalidateCompacted(List<PartitionRange> extents) {
        extents.stream()
                .filter(range -> range.isCompacted() && uses(range).findAny().isPresent())
                .forEach(range -> partitions.remove(range.partition()));
    }

    /** Forgets deleted topics. */
    void keepOnly(List<PartitionRange> all) {
        partitions
                .keySet()
                .retainAll(all.stream().map(PartitionRange::partition).collect(Collectors.toSet()));
    }
}
