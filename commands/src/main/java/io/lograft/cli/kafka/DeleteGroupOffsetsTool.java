package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.CommandOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteConsumerGroupOffsetsResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Deletes a group's committed offsets, for {@code kafka-consumer-groups.sh --delete-offsets}.
 *
 * @param topics each like {@code orders} or {@code orders:0,3}
 */
public record DeleteGroupOffsetsTool(String group, List<String> topics) implements TranslatedKafkaCommand.Work {
    private static final int WIDTH_MIN = 15;

    /** Prints the outcome for each partition, and fails with the first refusal. */
    @Override
    public void run(KafkaToolClients clients, CommandOutputStream out) {
        Set<TopicPartition> partitions = partitions(clients.admin(), topics);
        DeleteConsumerGroupOffsetsResult result = clients.admin().deleteConsumerGroupOffsets(group, partitions);
        int width = partitions.stream()
                .mapToInt(partition -> partition.topic().length())
                .reduce(WIDTH_MIN, Math::max);
        String format = "%-" + width + "s %-10s %-15s";
        List<String> rows =
                new ArrayList<>(List.of("", String.format(Locale.ROOT, format, "TOPIC", "PARTITION", "STATUS")));
        List<KafkaException> refusals = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            String status = "Successful";
            try {
                await(result.partitionResult(partition));
            } catch (KafkaException e) {
                refusals.add(e);
                status = "Error: " + e.getMessage();
            }
            rows.add(String.format(Locale.ROOT, format, partition.topic(), partition.partition(), status));
        }
        if (refusals.isEmpty()) {
            out.println("Request succeeded for deleting offsets from group " + group + ".");
        }
        rows.forEach(out::println);
        if (!refusals.isEmpty()) {
            throw refusals.get(0);
        }
    }

    /** Expands {@code --topic} values into sorted partitions. A topic without numbers means all its partitions. */
    public static Set<TopicPartition> partitions(Admin admin, List<String> topics) {
        Set<TopicPartition> partitions =
                new TreeSet<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
        var described = admin.describeTopics(topics.stream()
                        .filter(topic -> !topic.contains(":"))
                        .distinct()
                        .toList())
                .topicNameValues();
        for (String topic : topics) {
            String[] parts = topic.split(":", 2);
            List<Integer> numbers = parts.length > 1
                    ? GetOffsetsTool.numbers(parts[1])
                    : await(described.get(topic)).partitions().stream()
                            .map(TopicPartitionInfo::partition)
                            .toList();
            numbers.forEach(number -> partitions.add(new TopicPartition(parts[0], number)));
        }
        return partitions;
    }
}
