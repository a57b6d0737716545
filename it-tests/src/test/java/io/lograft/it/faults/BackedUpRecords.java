package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a reader finds in the topics that are backed up, to compare a restored cluster with. Of a compacted topic, that is
 * each key's last record.
 *
 * @param hashes of each record's offset, time, key and value, by topic, and then by its place or its key
 */
record BackedUpRecords(Map<String, Map<String, Integer>> hashes) {
    private static final Duration READING_MAX = Duration.ofMinutes(5);

    /** Nobody may write meanwhile. */
    static BackedUpRecords read(Lograft cluster) {
        Map<String, Map<String, Integer>> hashes = new TreeMap<>();
        for (TopicDescription topic : cluster.admin().describeTopics(List.of())) {
            if (!topic.isInternal() && "true".equals(topic.configs().get("remote.storage.enable"))) {
                hashes.put(topic.name(), read(cluster, topic));
            }
        }
        return new BackedUpRecords(hashes);
    }

    private static Map<String, Integer> read(Lograft cluster, TopicDescription topic) {
        boolean isCompacted = topic.configs().getOrDefault("cleanup.policy", "").contains("compact");
        Map<String, Integer> hashes = new HashMap<>();
        try (Consumer consumer = cluster.consumer()) {
            List<TopicPartition> partitions = consumer.partitionsOf(topic.name());
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            consumer.assign(partitions);
            consumer.seekToBeginning();
            Eventually.holds(READING_MAX, "a reader comes to " + ends, () -> {
                for (ConsumerRecord record : consumer.poll(Duration.ofMillis(200))) {
                    String identity = isCompacted ? Arrays.toString(record.key()) : Long.toString(record.offset());
                    // Compaction may remove a tombstone at any time, so it counts as no record.
                    hashes.compute(
                            record.partition() + "@" + identity,
                            (_, _) -> isCompacted && !record.hasValue() ? null : hash(record));
                }
                return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
            });
        }
        return hashes;
    }

    private static int hash(ConsumerRecord record) {
        return Arrays.deepHashCode(new Object[] {record.offset(), record.timestampMs(), record.key(), record.value()});
    }

    /** Fails unless the cluster has just these records. Returns a summary. */
    String assertIn(Lograft restored) {
        Map<String, Map<String, Integer>> found = read(restored).hashes();
        assertThat(found.keySet()).isNotEmpty().isEqualTo(hashes.keySet());
        hashes.forEach((topic, records) -> {
            assertThat(records.entrySet().stream()
                            .filter(record ->
                                    !record.getValue().equals(found.get(topic).get(record.getKey())))
                            .map(Map.Entry::getKey)
                            .limit(20))
                    .as("records of %s that are lost or changed", topic)
                    .isEmpty();
            assertThat(found.get(topic).size()).as("the records of %s", topic).isEqualTo(records.size());
        });
        return "all %d records of %d topics are back at their offsets"
                .formatted(hashes.values().stream().mapToInt(Map::size).sum(), hashes.size());
    }
}
