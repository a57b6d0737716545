package io.lograft.client.core.group;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.Map;

/** A group's committed offsets as the SDK has fetched them, with the time of the oldest commit in each topic. */
public record FetchedGroupOffsets(Map<PartitionId, OffsetCommitEntry> points, Map<TopicId, Long> oldestMs) {
    public static final FetchedGroupOffsets NONE = new FetchedGroupOffsets(Map.of(), Map.of());

    /** Creates the offsets from each partition's commit time, which is 0 if unknown. */
    public static FetchedGroupOffsets of(
            Map<PartitionId, OffsetCommitEntry> points, Map<PartitionId, Long> committedAtMs) {
        Map<TopicId, Long> oldestMs = new HashMap<>();
        committedAtMs.forEach((partition, atMs) -> {
            if (atMs > 0) {
                oldestMs.merge(partition.topic(), atMs, Math::min);
            }
        });
        return new FetchedGroupOffsets(points, oldestMs);
    }
}
