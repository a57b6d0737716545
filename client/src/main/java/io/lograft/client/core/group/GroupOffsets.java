package io.lograft.client.core.group;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.Map;

/** The offsets of a group, and for each topic when the oldest of them was committed. */
public record GroupOffsets(Map<PartitionId, CommitPoint> points, Map<TopicId, Long> oldestMs) {
    public static final GroupOffsets NONE = new GroupOffsets(Map.of(), Map.of());

    /** From the time of each partition's commit; 0 stands for an unknown time. */
    public static GroupOffsets of(Map<PartitionId, CommitPoint> points, Map<PartitionId, Long> committedAtMs) {
        Map<TopicId, Long> oldestMs = new HashMap<>();
        committedAtMs.forEach((partition, atMs) -> {
            if (atMs > 0) {
                oldestMs.merge(partition.topic(), atMs, Math::min);
            }
        });
        return new GroupOffsets(points, oldestMs);
    }
}
