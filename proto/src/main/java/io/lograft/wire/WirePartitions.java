package io.lograft.wire;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.TopicPartitions;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts sets of partitions to and from Protobuf messages, which group them by topic. */
public final class WirePartitions {
    private WirePartitions() {}

    /** Throws IllegalArgumentException for a malformed topic id or partition. */
    public static Set<PartitionId> of(List<TopicPartitions> topics) {
        Set<PartitionId> partitions = new HashSet<>();
        for (TopicPartitions topic : topics) {
            TopicId id = WireBytes.topicId(topic.getTopicId());
            topic.getPartitionsList().forEach(partition -> partitions.add(new PartitionId(id, partition)));
        }
        return partitions;
    }

    /** Sorted by topic id and partition. */
    public static List<TopicPartitions> messages(Collection<PartitionId> partitions) {
        Map<TopicId, TopicPartitions.Builder> topics = new TreeMap<>();
        for (PartitionId partition : partitions.stream().sorted().toList()) {
            topics.computeIfAbsent(
                            partition.topic(),
                            id -> TopicPartitions.newBuilder().setTopicId(WireBytes.topicId(id)))
                    .addPartitions(partition.partition());
        }
        return topics.values().stream().map(TopicPartitions.Builder::build).toList();
    }
}
