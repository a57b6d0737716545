package io.lograft.table;

import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The consumer group assignor for the workers that write topics to Iceberg tables. All partitions of a topic go to one
 * worker, because a table has one writer. A worker gives up a topic only to even out the number of topics per worker.
 * Does no I/O.
 */
final class IcebergWorkerTopicAssignor implements Assignor {
    @Override
    public String name() {
        return "lograft-whole-topics";
    }

    @Override
    public boolean isCooperative() {
        return true;
    }

    @Override
    public Map<String, List<TopicPartition>> assign(
            Map<String, Integer> partitionCounts, Map<String, MemberSubscription> members) {
        Map<String, MemberSubscription> sorted = new TreeMap<>(members);
        Map<String, String> owners = new HashMap<>();
        sorted.forEach((member, subscription) -> subscription.owned().stream()
                .map(TopicPartition::topic)
                .filter(topic -> subscription.topics().contains(topic) && partitionCounts.containsKey(topic))
                .forEach(topic -> owners.putIfAbsent(topic, member)));
        Map<String, Integer> loads = new HashMap<>();
        members.keySet().forEach(member -> loads.put(member, 0));
        owners.values().forEach(member -> loads.merge(member, 1, Integer::sum));

        Map<String, List<TopicPartition>> assignment = new TreeMap<>();
        members.keySet().forEach(member -> assignment.put(member, new ArrayList<>()));
        List<String> topics = new ArrayList<>(new TreeSet<>(partitionCounts.keySet()));
        topics.sort(Comparator.comparing(owners::containsKey));
        for (String topic : topics) {
            Optional<String> idlest = sorted.keySet().stream()
                    .filter(member -> members.get(member).topics().contains(topic))
                    .min(Comparator.comparing(loads::get));
            String owner = owners.get(topic);
            if (idlest.isEmpty()) {
                continue;
            }
            if (owner == null) {
                owner = idlest.get();
                loads.merge(owner, 1, Integer::sum);
            } else if (loads.get(owner) > loads.get(idlest.get()) + 1) {
                // The owner gives it up first, and the next rebalance assigns it.
                loads.merge(owner, -1, Integer::sum);
                loads.merge(idlest.get(), 1, Integer::sum);
                continue;
            }
            assignment
                    .get(owner)
                    .addAll(IntStream.range(0, partitionCounts.get(topic))
                            .mapToObj(partition -> new TopicPartition(topic, partition))
                            .toList());
        }
        return assignment;
    }
}
