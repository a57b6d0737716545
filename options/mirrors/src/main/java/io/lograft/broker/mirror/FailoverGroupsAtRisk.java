package io.lograft.broker.mirror;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the consumer groups that could skip records after a failover from a mirror's source cluster to this cluster.
 *
 * <p>A group is at risk in two cases. First, the mirror has copied no committed offset for one of the group's
 * partitions, so the consumers may start at the log end. Second, the group writes its results to other topics, and its
 * offset is past records whose results the mirror has not copied. Does no I/O. Not thread-safe.
 */
public final class FailoverGroupsAtRisk {
    /** The list must fit into one entry of the metadata log. */
    public static final int GROUPS_MAX = 1_000;

    private final SortedMap<String, SortedSet<String>> groups = new TreeMap<>();

    /** Adds the mirrored partitions that the group reads at the source, if they are at risk. */
    public void add(MirrorOffsetBarrier.Snapshot snapshot, String group, Predicate<TopicPartition> isAtRisk) {
        Map<String, SortedSet<Integer>> byTopic = new TreeMap<>();
        snapshot.groups().get(group).offsets().forEach((partition, position) -> {
            if (position.offset() >= 0 && snapshot.ends().containsKey(partition) && isAtRisk.test(partition)) {
                byTopic.computeIfAbsent(partition.topic(), first -> new TreeSet<>())
                        .add(partition.partition());
            }
        });
        byTopic.forEach((topic, numbers) -> {
            // The partitions are numbered without gaps.
            boolean areAll = numbers.last() == numbers.size() - 1
                    && !snapshot.ends().containsKey(new TopicPartition(topic, numbers.size()));
            add(group, List.of(areAll ? topic : entryOf(topic, numbers)));
        });
    }

    /** Each of the topics is a name, or has the form {@code orders:0,2}. */
    public void add(String group, Collection<String> topics) {
        if (groups.size() < GROUPS_MAX || groups.containsKey(group)) {
            groups.computeIfAbsent(group, first -> new TreeSet<>()).addAll(topics);
        }
    }

    /** Adds those of the partitions that the group's entries do not name yet. */
    public void addMissing(String group, Collection<TopicPartition> partitions, ClusterImage image) {
        NavigableSet<TopicPartition> missing = new TreeSet<>(partitions);
        groups.getOrDefault(group, new TreeSet<>())
                .forEach(entry -> partitionsOf(entry, image).forEach(missing::remove));
        missing.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, numbers) -> add(group, List.of(entryOf(topic, numbers))));
    }

    private static String entryOf(String topic, Collection<Integer> partitions) {
        return partitions.stream().map(String::valueOf).collect(Collectors.joining(",", topic + ":", ""));
    }

    /** Returns the partitions that an entry names. */
    static List<TopicPartition> partitionsOf(String entry, ClusterImage image) {
        String topic = topicOf(entry);
        Stream<Integer> numbers = topic.equals(entry)
                ? image.topic(topic).stream()
                        .flatMap(found -> found.partitions().stream())
                        .map(PartitionImage::partition)
                : Stream.of(entry.substring(topic.length() + 1).split(",", -1)).map(Integer::valueOf);
        return numbers.map(number -> new TopicPartition(topic, number)).toList();
    }

    /** The topic of an entry such as {@code orders:0,2}. */
    public static String topicOf(String entry) {
        return entry.split(":", 2)[0];
    }

    public SortedMap<String, List<String>> byGroup() {
        SortedMap<String, List<String>> lists = new TreeMap<>();
        groups.forEach((group, topics) -> lists.put(group, List.copyOf(topics)));
        return lists;
    }
}
