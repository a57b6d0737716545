package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.group.GroupDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group of Kafka's Java consumers changes to the consumer protocol and back, one member at a time. */
@Tag("groups")
@Tag("long")
class GroupMigrationTest {
    private static final int PARTITIONS = 6;
    private static final Duration LONG = Duration.ofMinutes(2);

    @RegisterExtension
    final SharedCluster shared = new SharedCluster(1);

    private final List<KafkaConsumer<String, String>> members = new ArrayList<>();
    private final Map<TopicPartition, Object> owners = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private final List<Integer> read = new ArrayList<>();
    private ClusterProcesses brokers;
    private String groupId;
    private int written;

    @ParameterizedTest
    @ValueSource(classes = {RangeAssignor.class, CooperativeStickyAssignor.class})
    void everyRecordIsReadOnceAndNoPartitionHasTwoReaders(Class<?> assignor) throws Exception {
        brokers = shared.brokers();
        groupId = "migrating-" + assignor.getSimpleName();
        Map<String, Object> classic =
                Map.of("partition.assignment.strategy", assignor.getName(), "heartbeat.interval.ms", 200);
        Map<String, Object> consumer = Map.of("group.protocol", "consumer");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", brokers.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(PARTITIONS));
            start(classic);
            start(classic);
            settle(cluster, producer, "classic");

            replaceOldest(consumer);
            settle(cluster, producer, "consumer");
            brokers.kill(List.of(1));
            brokers.restart(List.of(1));
            settle(cluster, producer, "consumer");
            replaceOldest(consumer);
            settle(cluster, producer, "consumer");

            replaceOldest(classic);
            settle(cluster, producer, "consumer");
            replaceOldest(classic);
            settle(cluster, producer, "classic");
        } finally {
            members.forEach(KafkaConsumer::close);
        }
        assertThat(faults).isEmpty();
        assertThat(read)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, written).boxed().toList());
    }

    /** The new member has its partitions before the old one stops, as in a rolling deployment. */
    private void replaceOldest(Map<String, Object> settings) {
        start(settings);
        pollUntilBalanced();
        members.removeFirst().close();
    }

    private void start(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of(
                "bootstrap.servers", brokers.kafkaBootstrap(), "group.id", groupId, "auto.offset.reset", "earliest"));
        KafkaConsumer<String, String> member =
                new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        members.add(member);
        member.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                partitions.stream()
                        .filter(partition -> owners.put(partition, member) != null)
                        .forEach(partition -> faults.add(partition + " has two readers"));
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                partitions.forEach(partition -> owners.remove(partition, member));
            }

            @Override
            public void onPartitionsLost(Collection<TopicPartition> partitions) {
                faults.add(partitions + " were lost");
                onPartitionsRevoked(partitions);
            }
        });
    }

    /** Writes a record to each partition, and waits until the group has read them and is of this kind. */
    private void settle(Lograft cluster, KafkaProducer<String, String> producer, String kind) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("orders", partition, null, Integer.toString(written++)));
        }
        pollUntilBalanced();
        Eventually.holds(LONG, "all records are read by a stable " + kind + " group", () -> {
            poll();
            if (read.size() < written) {
                return false;
            }
            GroupDescription group = cluster.admin().groups().describe(groupId);
            return group.kind().equals(kind) && group.state().equals("Stable");
        });
    }

    private void pollUntilBalanced() {
        Eventually.holds(LONG, "each member has its share", () -> {
            poll();
            return members.stream().allMatch(member -> member.assignment().size() == PARTITIONS / members.size());
        });
    }

    private void poll() {
        members.forEach(member ->
                member.poll(Duration.ofMillis(50)).forEach(record -> read.add(Integer.valueOf(record.value()))));
    }
}
