package io.lograft.it.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The same batch is damaged in all replicas. Its readers get an error until an operator gives it up, and all else continues. */
@Tag("faults")
@Tag("long")
class GiveUpRangeTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final org.apache.kafka.common.TopicPartition KAFKA_ORDERS =
            new org.apache.kafka.common.TopicPartition("orders", 0);
    private static final String GIVE_UP = "partition give-up-range orders:0 --offsets 1-1";
    private static final Duration POLL = Duration.ofMillis(200);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka().withRest();

    @TempDir
    Path directory;

    private final Operator operator = new Operator(brokers);

    @Test
    void aRangeThatNoReplicaHasCostsOnlyItsRecords() throws Exception {
        start();
        operator.runs("topic create orders --partitions 1 --replicas 2");
        operator.runs("queue create packing --topic orders");
        operator.pipes("first", "produce orders");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                QueueConsumer worker = cluster.queue("packing")) {
            // After the restart, the queue must read this record again while its scan stands at the damage.
            assertThat(worker.receive(Operator.WAIT)).hasSize(1);
        }
        Instant beforeDamage = Instant.now();
        List.of("unlucky", "third").forEach(record -> operator.pipes(record, "produce orders"));
        int newcomer = brokers.ids().stream()
                .filter(id -> !Files.exists(segment(id, "orders")))
                .findFirst()
                .orElseThrow();
        damageEverywhere(List.of("orders"));

        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Consumer sdk = cluster.consumer();
                KafkaConsumer<String, String> kafka = kafkaConsumer();
                QueueConsumer worker = cluster.queue("packing")) {
            sdk.assign(ORDERS);
            sdk.seek(ORDERS, 0);
            Reader ofSdk = new Reader(values -> sdk.poll(POLL).forEach(record -> values.add(record.valueText())));
            Reader ofKafka = new Reader(values -> kafka.poll(POLL).forEach(record -> values.add(record.value())));
            Reader ofQueue = new Reader(values -> worker.receive(POLL).forEach(job -> {
                values.add(job.record().valueText());
                job.ack();
            }));
            List<Reader> readers = List.of(ofSdk, ofKafka, ofQueue);

            ofSdk.readUntil(() -> ofSdk.error != null);
            ofKafka.readUntil(() -> !ofKafka.values.isEmpty());
            ofQueue.readUntil(() -> !ofQueue.values.isEmpty()
                    && worker.currentWarnings().toString().contains(GIVE_UP));
            assertNamesRange(ofSdk.error);
            assertThat(kafka.poll(Duration.ofSeconds(2))).isEmpty();
            assertThatThrownBy(() -> kafka.offsetsForTimes(Map.of(KAFKA_ORDERS, beforeDamage.toEpochMilli())))
                    .isInstanceOf(KafkaException.class);
            assertThat(readers).allSatisfy(reader -> assertThat(reader.values).containsExactly("first"));
            assertThatThrownBy(() -> sdk.offsetsForTimes(Map.of(ORDERS, beforeDamage.toEpochMilli())))
                    .satisfies(GiveUpRangeTest::assertNamesRange);
            assertCommandsAndHttpNameRange();

            operator.pipes("fourth", "produce orders");
            addReplica(cluster, newcomer);
            assertRefusals(cluster, newcomer);
            assertThat(operator.runs(GIVE_UP + " --execute -o json")).contains("\"changed\":true");

            for (Reader reader : readers) {
                reader.readUntil(() -> reader.values.contains("fourth"));
                assertThat(reader.values)
                        .containsSubsequence("first", "third", "fourth")
                        .doesNotContain("UNLUCKY");
            }
        }
        operator.sees("cluster events", "gave up the damaged offsets 1 to 1 of orders-0");
        operator.awaitsHealth();
        brokers.stop(brokers.ids());
        brokers.ids()
                .forEach(id -> operator.runs(
                        "log dump --verify " + segment(id, "orders").getParent()));
    }

    private static void assertNamesRange(Throwable thrown) {
        Failure failure = ((LograftException) thrown).failure();
        assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.RECORDS_DAMAGED);
        assertThat(failure.details())
                .containsEntry(Failure.DAMAGED_OFFSET, "1")
                .containsEntry(Failure.DAMAGED_END_OFFSET, "2");
    }

    private void assertCommandsAndHttpNameRange() throws Exception {
        operator.sees(
                "consume orders --from-beginning --until-end", "(?s)^first\n.*error: RECORDS_DAMAGED: .*" + GIVE_UP);
        operator.sees(
                "consume orders --from-beginning --timeout-ms 8000", "(?s)^first\n.*cannot be read.*offsets 1 to 1");
        operator.sees("cluster health", "2 replicas are damaged.*no intact copy");
        operator.sees("partition explain orders:0", GIVE_UP);
        operator.sees("topic describe orders", "(?s) damaged.*partition 0 is damaged at its leader");
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI records =
                    URI.create("http://" + brokers.restAddress(1) + "/topics/orders/partitions/0/records?offset=1");
            assertThat(http.send(HttpRequest.newBuilder(records).build(), HttpResponse.BodyHandlers.ofString())
                            .body())
                    .contains("RECORDS_DAMAGED", "\"damaged_end_offset\":2");
        }
    }

    private void addReplica(Lograft cluster, int newcomer) {
        List<Integer> replicas = new ArrayList<>(partition(cluster).replicas());
        replicas.add(newcomer);
        cluster.admin().reassignPartitions(Map.of(ORDERS, replicas), ReassignmentOptions.unlimited());
        Eventually.holds(
                Operator.WAIT,
                "the new replica is in sync",
                () -> partition(cluster).isr().size() == 3);
        assertThat(operator.tries("log dump --verify "
                                + segment(newcomer, "orders").getParent())
                        .out())
                .contains("a placeholder for offsets 1 to 1", "problems=1");
    }

    private void assertRefusals(Lograft cluster, int follower) {
        assertThat(operator.tries("partition give-up-range orders:0 --offsets 2-1")
                        .status())
                .isEqualTo(2);
        assertThat(operator.tries("partition give-up-range orders:0 --offsets 1-2 --force --execute")
                        .err())
                .contains("the damaged ranges are offsets 1 to 1");
        brokers.stop(List.of(follower));
        assertThat(operator.tries(GIVE_UP + " --force --execute").err())
                .contains("the replica on broker " + follower + " may still have", "reassign");

        List<Integer> others = new ArrayList<>(partition(cluster).replicas());
        others.remove(Integer.valueOf(follower));
        cluster.admin().reassignPartitions(Map.of(ORDERS, others), ReassignmentOptions.unlimited());
        operator.sees(GIVE_UP + " --dry-run", "(?s)a kept copy on broker " + follower + " .*nothing was changed");
        assertThat(operator.tries(GIVE_UP + " --execute").err()).contains("UNSAFE_CHANGE", "add --force");
        brokers.restart(List.of(follower));
        addReplica(cluster, follower);
    }

    @Test
    void copiesThatMayBringBackDeletedKeysAreUsedWhenAnOperatorForcesIt() throws Exception {
        start();
        operator.runs("topic create orders --partitions 1 --replicas 2 -c cleanup.policy=compact");
        List.of("a:early", "b:later", "c:last").forEach(one -> operator.pipes(one, "produce orders --key-separator :"));
        operator.awaitsHealth();
        brokers.stop(brokers.ids());
        List<String> words = new ArrayList<>(List.of("early", "later"));
        for (Path file : brokers.ids().stream()
                .map(id -> segment(id, "orders"))
                .filter(Files::exists)
                .toList()) {
            Files.writeString(
                    file, Files.readString(file, ISO_8859_1).replace(words.removeFirst(), "WRONG"), ISO_8859_1);
            // Each replica must now assume that it has removed tombstones which the other has not applied.
            Files.writeString(file.resolveSibling("compaction-checkpoint"), "damaged");
        }
        brokers.restart(brokers.ids());

        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Eventually.holds(Operator.WAIT, "the leader knows its damage", () -> {
                operator.tries("consume orders --from-beginning --timeout-ms 500");
                return damageOfLeader(cluster).isPresent();
            });
            long offset = damageOfLeader(cluster).orElseThrow().offset();
            String giveUp = "partition give-up-range orders:0 --offsets " + offset + "-" + offset;
            operator.sees(giveUp + " --dry-run", "(?s)would fill .*broker . has these records, but deleted keys or");
            assertThat(operator.tries(giveUp + " --execute").err()).contains("UNSAFE_CHANGE", "add --force");
            assertThat(operator.runs(giveUp + " --execute --force")).startsWith("filled ");
        }

        operator.sees("consume orders --from-beginning --until-end", "^early\nlater\nlast");
    }

    private static Optional<DamagedReplica> damageOfLeader(Lograft cluster) {
        return cluster.admin().operations().damagedReplicas().stream()
                .filter(damaged -> partition(cluster).leader() == damaged.brokerId())
                .findFirst();
    }

    @Test
    void coordinatorsWaitAtARangeAndLoadTheRestOnceItIsGivenUp() throws Exception {
        start();
        operator.runs("topic create orders --partitions 1");
        operator.pipes("first\nsecond", "produce orders");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            for (String name : List.of("kept", "unlucky")) {
                operator.runs("group reset-offsets " + name + " --topic orders --to-offset 1 --execute");
                operator.runs("queue create " + name + "-jobs --topic orders");
                operator.runs("queue reset " + name + "-jobs --to-offset 1 --execute");
                transact(cluster, name);
                register(cluster, name);
            }
        }
        List<String> topics =
                Stream.of(InternalTopic.values()).map(InternalTopic::topicName).toList();
        damageEverywhere(topics);

        operator.sees("group describe kept", "cannot be loaded: offsets .* are damaged");
        operator.sees("group list", "cannot be loaded: offsets .* are damaged");
        operator.sees("schema list", "RECORDS_DAMAGED");
        assertThat(brokers.ids().stream().map(brokers::said).collect(Collectors.joining()))
                .contains("the transactions cannot be loaded", "the queues cannot be loaded");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            topics.forEach(topic -> giveUpDamageOf(cluster, topic));

            operator.sees("group list", "kept");
            assertThat(operator.tries("group describe unlucky").err()).contains("UNKNOWN_GROUP");
            transact(cluster, "unlucky");
            assertThat(cluster.admin().schemas().version("kept", 1).id()).isEqualTo(1);
            assertThat(register(cluster, "later"))
                    .as("the id after the lost id 2")
                    .isGreaterThan(10_000);
            try (QueueConsumer worker = cluster.queue("kept-jobs")) {
                assertThat(worker.receive(Operator.WAIT).getFirst().record().valueText())
                        .isEqualTo("second");
            }
        }
        operator.awaitsHealth();
    }

    private void giveUpDamageOf(Lograft cluster, String topic) {
        DamagedReplica range = cluster.admin().operations().damagedReplicas().stream()
                .filter(one -> one.partition().topic().equals(topic))
                .findFirst()
                .orElseThrow();
        assertThat(operator.runs("partition give-up-range " + topic + ":0 --execute --offsets " + range.offset() + "-"
                                + (range.endOffset() - 1))
                        .lines())
                .as("the range, and what its coordinator loses")
                .hasSize(2);
    }

    private static void transact(Lograft cluster, String id) {
        try (TransactionalProducer producer = cluster.transactionalProducer(id)) {
            producer.begin();
            producer.send(ProducerRecord.of("orders", id)).join();
            producer.commit();
        }
    }

    private static int register(Lograft cluster, String name) {
        return cluster.admin()
                .schemas()
                .register(
                        name, SchemaDefinition.of("AVRO", "{\"type\":\"fixed\",\"size\":1,\"name\":\"" + name + "\"}"))
                .id();
    }

    private void start() throws IOException {
        brokers.start(
                directory,
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1");
    }

    /** Damages the first batch with the word "unlucky" in each replica of these topics, while all brokers are stopped. */
    private void damageEverywhere(List<String> topics) throws IOException {
        operator.awaitsHealth();
        brokers.stop(brokers.ids());
        for (String topic : topics) {
            for (Path file : brokers.ids().stream()
                    .map(id -> segment(id, topic))
                    .filter(Files::exists)
                    .toList()) {
                Files.writeString(
                        file, Files.readString(file, ISO_8859_1).replaceFirst("unlucky", "UNLUCKY"), ISO_8859_1);
            }
        }
        brokers.restart(brokers.ids());
    }

    private Path segment(int broker, String topic) {
        return brokers.logDirectory(broker).resolve(topic + "-0/00000000000000000000.log");
    }

    private static TopicDescription.Partition partition(Lograft cluster) {
        return cluster.admin().describeTopic("orders").partitions().getFirst();
    }

    /** Its reset policy would skip all records, if it took the error for an invalid offset. */
    private KafkaConsumer<String, String> kafkaConsumer() {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", brokers.kafkaBootstrap(), "auto.offset.reset", "latest"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(KAFKA_ORDERS));
        consumer.seek(KAFKA_ORDERS, 0);
        return consumer;
    }

    private interface Poll {
        void into(List<String> values);
    }

    /** An application that keeps polling after an error. */
    private static final class Reader {
        final List<String> values = new ArrayList<>();
        RuntimeException error;
        private final Poll poll;

        Reader(Poll poll) {
            this.poll = poll;
        }

        void readUntil(BooleanSupplier isDone) {
            Eventually.holds(Operator.WAIT, () -> "more than " + values + " and " + error, () -> {
                try {
                    poll.into(values);
                } catch (LograftException | KafkaException thrown) {
                    error = thrown;
                }
                return isDone.getAsBoolean();
            });
        }
    }
}
