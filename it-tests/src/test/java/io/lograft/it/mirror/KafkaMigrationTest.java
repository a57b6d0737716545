package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.awaitAll;
import static io.lograft.it.mirror.MirrorChecks.lograft;
import static io.lograft.it.mirror.MirrorChecks.records;
import static io.lograft.it.mirror.MovedApplications.createTopics;
import static io.lograft.it.mirror.MovedApplications.goesOn;
import static io.lograft.it.mirror.MovedApplications.lastOfEachKey;
import static io.lograft.it.mirror.MovedApplications.readAndCommit;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.kafka.ExampleClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves from a real Kafka, while it is written to and brokers of both sides are killed. */
@Tag("kafka")
@Tag("long")
class KafkaMigrationTest {
    /** On a slow machine, {@code -Dmirror.brokers=1} makes the kill a restart of the only leader. */
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(Integer.getInteger("mirror.brokers", 3)).withKafka();

    @RegisterExtension
    final ClusterProcesses oneBroker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    private RealKafka kafka;
    private MovedApplications applications;

    @BeforeEach
    void startKafka() throws Exception {
        kafka = new RealKafka(directory.resolve("kafka"));
        kafka.start();
        applications = new MovedApplications(directory);
        createTopics(kafka.address());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "reports", PatternType.PREFIXED),
                            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stopKafka() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @Test
    void recordsGroupsAndStreamsResumeWhereTheyWere() throws Exception {
        ExampleClients.buildOrSkip("java");
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("old.properties"), kafka.clientProperties(RealKafka.PASSWORD));
        Files.writeString(files.resolve("wrong.properties"), kafka.clientProperties("not-the-password"));
        brokers.start(
                directory.resolve("brokers"),
                Stream.concat(Stream.of(MirrorChecks.SETTINGS), Stream.of("mirror.config.dir=" + files))
                        .toArray(String[]::new));
        String create = "mirror create old --from " + kafka.secureAddress() + " --from-config ";
        assertThat(lograft(brokers, create + "wrong.properties").err())
                .contains("signing in")
                .doesNotContain("not-the-password");
        assertThat(lograft(brokers, create + "old.properties --acls --dry-run").orFail())
                .contains("1 ACL", "User:alice");
        Map<TopicPartition, OffsetAndMetadata> billing;
        Map<TopicPartition, OffsetAndMetadata> shipping;

        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                SourceLoad load = new SourceLoad(kafka.address())) {
            applications.countWithStreams(kafka.address());
            lograft(brokers, create + "old.properties").orFail();
            load.awaitRounds(10);
            billing = readAndCommit(kafka.address(), "billing");
            List<Integer> leader = List.of(cluster.admin()
                    .describeTopic("payments")
                    .partitions()
                    .getFirst()
                    .leader());
            brokers.kill(leader);
            load.awaitRounds(20);
            kafka.kill();
            brokers.restart(leader);
            kafka.start();
            load.awaitRounds(20);
            shipping = readAndCommit(kafka.address(), "shipping");
            load.awaitRounds(3);
            Eventually.holds(
                    PATIENCE,
                    "the group is here",
                    () -> !cluster.admin().groups().committed("billing").isEmpty());
            awaitAll(cluster, "old", "mirroring");
            anOpenTransactionPreventsThePromotion();
            lograft(brokers, "mirror verify old").orFail();
        }
        lograft(brokers, "mirror promote old --accept retention-shorter").orFail();
        lograft(brokers, "mirror delete old").orFail();

        List<MirrorChecks.Seen> payments = records(kafka.address(), "payments");
        assertThat(records(brokers.kafkaBootstrap(), "payments"))
                .hasSizeGreaterThan(300)
                .isEqualTo(payments);
        assertThat(lastOfEachKey(brokers.kafkaBootstrap())).hasSize(25).isEqualTo(lastOfEachKey(kafka.address()));
        assertThat(lograft(brokers, "topic describe payments").orFail()).contains("2592000000");
        goesOn(brokers.kafkaBootstrap(), "billing", billing, payments);
        goesOn(brokers.kafkaBootstrap(), "shipping", shipping, payments);
        kafka.kill();
        applications.countWithStreams(brokers.kafkaBootstrap());
        brokers.ids().forEach(id -> assertThat(brokers.said(id)).doesNotContain(RealKafka.PASSWORD));
    }

    @Test
    void flinkResumesFromItsCheckpoint() throws Exception {
        ExampleClients.buildOrSkip("flink");
        oneBroker.start(directory.resolve("brokers"), MirrorChecks.SETTINGS);
        lograft(oneBroker, "mirror create old --from " + kafka.address()).orFail();
        applications.countWithFlink(kafka.address());
        lograft(oneBroker, "mirror promote old --accept retention-shorter").orFail();
        kafka.kill();
        applications.countWithFlink(oneBroker.kafkaBootstrap());
    }

    private void anOpenTransactionPreventsThePromotion() throws Exception {
        try (KafkaProducer<String, String> producer =
                MirrorChecks.producer(kafka.address(), Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "k", "never committed"))
                    .get();
            assertThat(lograft(brokers, "mirror promote old --wait 3").err())
                    .contains("no topic of mirror old was made writable");
            producer.abortTransaction();
        }
    }
}
