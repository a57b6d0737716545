package io.lograft.broker.group.share;

import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupRecord.ShareMemberState;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Assigns partitions evenly to the members of a share group. Every partition gets a member, and every member a
 * partition. The assignment need not be stored, because it is deterministic: a new coordinator computes the same one.
 */
final class ShareAssignor {
    private ShareAssignor() {}

    /** The partitions of each member, by its id. */
    static Map<String, Set<PartitionId>> assign(
            Collection<ShareMemberState> members, GroupCoordinatorTopicView catalog) {
        Map<String, Set<PartitionId>> assignment = new HashMap<>();
        SortedMap<String, List<String>> readersByTopic = new TreeMap<>();
        for (ShareMemberState member : members) {
            String id = member.identity().memberId();
            assignment.put(id, new HashSet<>());
            for (String topic : member.topics()) {
                if (member.readsAllPartitions()) {
                    assignment.get(id).addAll(partitions(topic, catalog));
                } else {
                    readersByTopic
                            .computeIfAbsent(topic, any -> new ArrayList<>())
                            .add(id);
                }
            }
        }

        // Topics with the same readers are spread together, or the first reader would get each first partition.
        Map<List<String>, List<PartitionId>> pools = new HashMap<>();
        readersByTopic.forEach((topic, readers) ->
                pools.computeIfAbsent(readers, any -> new ArrayList<>()).addAll(partitions(topic, catalog)));
        pools.forEach((readers, partitions) -> {
            int pairs = partitions.isEmpty() ? 0 : Math.max(readers.size(), partitions.size());
            for (int i = 0; i < pairs; i++) {
                assignment.get(readers.get(i % readers.size())).add(partitions.get(i % partitions.size()));
            }
        });
        assignment.replaceAll((id, partitions) -> Set.copyOf(partitions));
        return assignment;
    }

    private static List<PartitionId> partitions(String name, GroupCoordinatorTopicView catalog) {
        return catalog.find(name).stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .mapToObj(partition -> new PartitionId(topic.id(), partition)))
                .toList();
    }
}
