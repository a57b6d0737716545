package io.lograft.broker.schema.records;

import io.lograft.broker.schema.format.RecordPart;
import io.lograft.broker.schema.records.StoredRecords.Extent;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Caches the results of scanning topics for schema ids: how far each partition was read, and the last offset of each
 * id. A search that times out continues with the next request, and a later one reads only new records. Pure; used by
 * one thread at a time.
 */
final class UsageIndex {
    static final int IDS_PER_PARTITION_MAX = 10_000;

    /** An id in the keys or the values of a topic. */
    record Use(String topic, RecordPart part, String id) {}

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
    Optional<Extent> unread(Extent extent) {
        if (extent.endOffset() == Extent.UNKNOWN) {
            return Optional.empty();
        }
        Progress progress = partitions.compute(
                extent.partition(),
                (partition, known) -> (known != null
                                && known.history.equals(extent.history())
                                && known.nextOffset <= extent.endOffset())
                        ? known
                        : new Progress(extent.history()));
        progress.nextOffset = Math.max(progress.nextOffset, extent.startOffset());
        return Optional.of(new Extent(
                        extent.partition(),
                        extent.history(),
                        progress.nextOffset,
                        extent.endOffset(),
                        extent.isCompacted()))
                .filter(rest -> rest.startOffset() < rest.endOffset());
    }

    void add(TopicPartition partition, long offset, RecordPart part, String id) {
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
    Stream<Use> uses(Extent extent) {
        return progress(extent).stream()
                .flatMap(progress -> progress.lastOffsets.entrySet().stream())
                .filter(last -> last.getValue() >= extent.startOffset())
                .map(Map.Entry::getKey);
    }

    /** True if the partition has no other ids than its {@link #uses}. */
    boolean isComplete(Extent extent) {
        return progress(extent)
                .filter(progress ->
                        progress.nextOffset >= extent.endOffset() && progress.overflowOffset < extent.startOffset())
                .isPresent();
    }

    private Optional<Progress> progress(Extent extent) {
        return Optional.ofNullable(partitions.get(extent.partition()))
                .filter(known -> known.history.equals(extent.history()));
    }

    /**
     * Discards the results for compacted partitions that have matches, because compaction can remove those records
     * without moving the log start.
     */
    void forgetFindsInCompacted(List<Extent> extents) {
        extents.stream()
                .filter(extent -> extent.isCompacted() && uses(extent).findAny().isPresent())
                .forEach(extent -> partitions.remove(extent.partition()));
    }

    /** Forgets deleted topics. */
    void keepOnly(List<Extent> all) {
        partitions.keySet().retainAll(all.stream().map(Extent::partition).collect(Collectors.toSet()));
    }
}
