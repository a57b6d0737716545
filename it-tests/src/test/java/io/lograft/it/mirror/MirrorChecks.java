package io.lograft.it.mirror;

import io.lograft.client.Lograft;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What the tests of mirrors ask of both clusters. Records are read with Kafka's client, which knows no mirror. */
final class MirrorChecks {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    static final String[] SETTINGS = {
        "offsets.topic.num.partitions=1",
        "transaction.state.log.num.partitions=1",
        "mirror.offsets.interval.ms=300",
        "mirror.topics.interval.ms=1000"
    };

    private MirrorChecks() {}

    /** Runs a command, whose words are separated by spaces, in this JVM. */
    static Shell.Result lograft(ClusterProcesses brokers, String line) {
        Shell.Result result = new Operator(brokers).tries(line);
        System.out.println("$ lograft " + line + "\n" + result.out() + result.err());
        return result;
    }

    static void awaitMirror(Lograft cluster, String name, String what, Predicate<MirrorDescription> condition) {
        MirrorAdmin mirrors = cluster.admin().mirrors();
        Eventually.holds(
                PATIENCE, () -> what + ": " + mirrors.describe(name), () -> condition.test(mirrors.describe(name)));
    }

    /** Waits until each partition is in this state. */
    static void awaitAll(Lograft cluster, String name, String state) {
        awaitMirror(
                cluster,
                name,
                "each partition is " + state,
                mirror -> mirror.partitions().stream()
                        .allMatch(copy -> copy.state().equals(state)));
    }

    /** Waits until the copy of a partition ends at this offset. */
    static void awaitEnd(Lograft cluster, String name, String partition, long offset) {
        awaitMirror(
                cluster,
                name,
                partition + " ends at " + offset,
                mirror -> mirror.partitions().stream()
                        .anyMatch(copy -> copy.partition().toString().equals(partition)
                                && copy.endOffset().orElse(-1) == offset));
    }

    static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap,
                "isolation.level", "read_committed",
                "enable.auto.commit", "false",
                "auto.offset.reset", "none",
                "fetch.max.wait.ms", "50"));
        all.putAll(settings);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /** A record with all that a consumer sees of it. */
    record Seen(int partition, long offset, long timestampMs, String key, String value) {}

    /** The committed records of a topic, by partition and offset. */
    static List<Seen> records(String bootstrap, String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(bootstrap, Map.of())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            return rest(consumer);
        }
    }

    /** What a consumer gets from its positions up to the present ends. */
    static List<Seen> rest(KafkaConsumer<String, String> consumer) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        List<Seen> seen = new ArrayList<>();
        Eventually.holds(PATIENCE, "the consumer reaches " + ends, () -> {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(one ->
                            seen.add(new Seen(one.partition(), one.offset(), one.timestamp(), one.key(), one.value())));
            return ends.keySet().stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
        });
        seen.sort(Comparator.comparingInt(Seen::partition).thenComparingLong(Seen::offset));
        return seen;
    }
}
