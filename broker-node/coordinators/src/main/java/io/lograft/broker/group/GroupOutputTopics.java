package io.lograft.broker.group;

import io.lograft.metadata.command.Feature;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Tracks the topics that each consumer group writes to in its transactions. A backup uses this to choose committed
 * offsets whose output has already been uploaded to remote storage. Owned by: the group coordinator shard's loop.
 */
final class GroupOutputTopics {
    private final SortedMap<String, SortedSet<TopicId>> byGroup = new TreeMap<>();

    void replay(GroupRecord.Outputs record) {
        if (record.topics().isEmpty()) {
            byGroup.remove(record.groupId());
        } else {
            byGroup.put(record.groupId(), record.topics());
        }
    }

    SortedSet<TopicId> of(String groupId) {
        return byGroup.getOrDefault(groupId, Collections.emptySortedSet());
    }

    /** The record for a commit that wrote to a new topic. It drops the topics that are gone for good. */
    List<GroupRecord> addition(GroupRequest.EndTransaction marker, GroupCoordinatorTopicView topics) {
        if (!marker.isCommit()
                || !topics.supports(Feature.OUTPUT_TOPICS)
                || of(marker.groupId()).containsAll(marker.outputs())) {
            return List.of();
        }
        SortedSet<TopicId> all = new TreeSet<>(of(marker.groupId()));
        all.removeIf(topic -> !topics.exists(topic)
                && topics.restorableEnd(new PartitionId(topic, 0)).isEmpty());
        all.addAll(marker.outputs());
        return List.of(new GroupRecord.Outputs(marker.groupId(), all));
    }

    /** The records that remove the outputs of these groups. */
    List<GroupRecord> removal(Predicate<String> isGone) {
        return byGroup.keySet().stream()
                .filter(isGone)
                .<GroupRecord>map(groupId -> new GroupRecord.Outputs(groupId, new TreeSet<>()))
                .toList();
    }
}
