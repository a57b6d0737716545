package io.lograft.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicListing;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.NamedLoad;
import io.lograft.it.load.RecordLoad;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers of the last release become three of this one, one after the other and under load. Old and new ones replicate to
 * each other and vote together meanwhile. Each mixture changes the metadata, uploads, commits a transaction, writes a dead letter
 * and registers a schema. While the metadata version is held back, one broker goes back and forth once more, and at the full size
 * all do.
 */
@Tag("upgrade")
class RollingUpgradeTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String TOPIC = "upgraded";
    private static final int RATE = 500;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void brokersOfTheLastReleaseAreReplacedOneByOne() throws Exception {
        Release release = Release.last();
        brokers.ids().forEach(id -> brokers.use(id, release));
        brokers.start(directory, settings());
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Admin admin = cluster.admin();
            awaitMetadataVersion(admin, release.metadataVersion());
            ReplicatedTopics.create(admin, NewTopic.of(TOPIC).withPartitions(3).withReplication(3));
            createQueueOnTieredTopic(admin);
            try (RecordLoad load = RecordLoad.start(cluster, TOPIC, LoadShape.DEFAULT.of(0, RATE));
                    NamedLoad named = NamedLoad.start(cluster, 1);
                    KafkaLoad kafka = KafkaLoad.start(cluster, brokers.kafkaBootstrap())) {
                // One broker is enough to hold the version back.
                brokers.configure(1, "metadata.upgrade.auto=false");
                for (int id : brokers.ids()) {
                    load.awaitAcknowledged(load.acknowledgedCount() + RATE, WAIT);
                    upgradeAndUse(cluster, id);
                    if (id == 1) {
                        assertThat(operator.tries("metadata upgrade -b " + brokers.address(id))
                                        .err())
                                .contains("UNSUPPORTED_VERSION");
                    }
                }
                // Commands of the new build must still be such that the old one can read them.
                admin.addPartitions("with-1", 3);
                assertThat(admin.describeCluster().metadataVersion()).isEqualTo(release.metadataVersion());
                brokers.configure(1);
                List<Integer> rolledBack = TestSize.of(List.of(1), brokers.ids());
                replace(rolledBack, id -> brokers.use(id, release));
                assertThat(admin.describeCluster().metadataVersion()).isEqualTo(release.metadataVersion());

                replace(rolledBack, brokers::useTodays);
                awaitMetadataVersion(admin, MetadataVersion.LATEST);
                kafkasClientWritesToEachLeader();

                load.finish(WAIT);
                named.finish(WAIT);
                load.audit(cluster);
                System.out.print(named.audit());
                System.out.println("Kafka's clients: " + kafka.finish(WAIT));
            }
            assertThat(admin.listTopics())
                    .extracting(TopicListing::name)
                    .contains("without-1", "with-1", "without-2", "with-2", "without-3", "with-3");
            assertThat(operator.runs("schema list")).contains("subject-1", "subject-2", "subject-3");
            operator.runs("queue redrive work");
            assertThat(work(cluster, 3, Delivery::ack)).containsExactlyInAnyOrder("job-1", "job-2", "job-3");
            operator.sees("storage verify", "intact objects? with [1-9]");
        }
    }

    private void upgradeAndUse(Lograft cluster, int id) throws IOException {
        brokers.stop(List.of(id));
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of("without-" + id).withPartitions(2).withReplication(2));
        brokers.useTodays(id);
        brokers.restart(List.of(id));
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of("with-" + id).withPartitions(2).withReplication(3));
        commitAndReject(cluster, "job-" + id);
        registerSchema("subject-" + id);
    }

    private String[] settings() throws IOException {
        return new String[] {
            "offsets.topic.num.partitions=2",
            "remote.storage.url=file://" + Files.createDirectory(directory.resolve("bucket")),
            "remote.storage.backup.interval.ms=2000",
            "transaction.state.log.num.partitions=2",
            "share.coordinator.state.topic.num.partitions=2"
        };
    }

    private void createQueueOnTieredTopic(Admin admin) {
        ReplicatedTopics.create(
                admin,
                NewTopic.of("jobs")
                        .withPartitions(3)
                        .withReplication(3)
                        .withConfig("remote.storage.enable", "true")
                        .withConfig("remote.upload.interval.ms", "1000"));
        operator.runs("queue create work --topic jobs");
    }

    private void registerSchema(String subject) throws IOException {
        Path file = Files.writeString(directory.resolve("text.avsc"), "{\"type\":\"string\"}");
        operator.runs("schema register", subject, file.toString());
    }

    private static void commitAndReject(Lograft cluster, String job) {
        try (TransactionalProducer producer = cluster.transactionalProducer("jobs")) {
            producer.begin();
            producer.send(io.lograft.client.ProducerRecord.of("jobs", job, job));
            producer.commit();
        }
        assertThat(work(cluster, 1, delivery -> delivery.reject("for the test")))
                .containsExactly(job);
    }

    /** Settles at least so many records, and returns their values. */
    private static List<String> work(Lograft cluster, int count, Function<Delivery, CompletableFuture<?>> settle) {
        List<String> values = new ArrayList<>();
        try (QueueConsumer worker = cluster.queue("work").subscribe("jobs")) {
            Eventually.holds(WAIT, () -> count + " records are delivered: " + values, () -> {
                for (Delivery delivery : worker.receive(Duration.ofSeconds(1))) {
                    values.add(delivery.record().valueText());
                    settle.apply(delivery).join();
                }
                return values.size() >= count;
            });
        }
        return values;
    }

    private static void awaitMetadataVersion(Admin admin, int version) {
        Eventually.holds(
                WAIT,
                "the metadata version is " + version,
                () -> admin.describeCluster().metadataVersion() == version);
    }

    private void kafkasClientWritesToEachLeader() throws Exception {
        operator.runs("topic create by-kafka -p 3 -r 1");
        Map<String, Object> settings = Map.of("bootstrap.servers", brokers.kafkaAddress(1));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 3; partition++) {
                assertThat(producer.send(new ProducerRecord<>("by-kafka", partition, "key", "value"))
                                .get()
                                .offset())
                        .isZero();
            }
        }
    }

    private void replace(List<Integer> ids, IntConsumer installer) {
        for (int id : ids) {
            brokers.stop(List.of(id));
            installer.accept(id);
            brokers.restart(List.of(id));
        }
    }
}
