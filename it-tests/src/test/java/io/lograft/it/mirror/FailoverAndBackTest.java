package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.awaitAll;
import static io.lograft.it.mirror.MirrorChecks.awaitEnd;
import static io.lograft.it.mirror.MirrorChecks.awaitMirror;
import static io.lograft.it.mirror.MirrorChecks.lograft;
import static io.lograft.it.mirror.MirrorChecks.records;
import static io.lograft.it.mirror.MovedApplications.createTopics;
import static io.lograft.it.mirror.MovedApplications.goesOn;
import static io.lograft.it.mirror.MovedApplications.lastOfEachKey;
import static io.lograft.it.mirror.MovedApplications.readAndCommit;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.MirrorDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.kafka.ExampleClients;
import io.lograft.it.mirror.MirrorChecks.Seen;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replicated Lograft in the west mirrors one in the east, which is written to, while brokers of both are killed. The east
 * fails, the applications move to the west, and later back.
 */
@Tag("kafka")
@OrderedStories
@Tag("long")
class FailoverAndBackTest {
    private static final int THROTTLE = 100_000;
    private static final List<TopicPartition> PAYMENTS = IntStream.range(0, 3)
            .mapToObj(number -> new TopicPartition("payments", number))
            .toList();

    /** The broker of the west that does not vote. */
    private static final List<Integer> VICTIM = List.of(2);

    private final ClusterProcesses east = new ClusterProcesses(1).withKafka();
    private final ClusterProcesses west = new ClusterProcesses(2).withKafka();

    @RegisterExtension
    final AfterEachCallback eastOutput = east::showOutputIfFailed;

    @RegisterExtension
    final AfterEachCallback westOutput = west::showOutputIfFailed;

    private Path directory;
    private Operator eastAdmin;
    private Operator westAdmin;
    private Lograft atEast;
    private Lograft atWest;
    private MovedApplications applications;
    private Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> billing;
    private Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> shipping;

    /** Writes to the east until the failover. */
    private SourceLoad eastLoad;

    /** The number of committed payments that only the east has after the failover. */
    private int missing;

    @BeforeAll
    void startTheApplicationsInTheEast(@TempDir Path root) throws Exception {
        ExampleClients.buildOrSkip("java");
        directory = root;
        eastAdmin = launch(east, "east");
        westAdmin = launch(west, "west");
        east.awaitReady(east.ids());
        west.awaitReady(west.ids());
        atEast = Lograft.connect(east.bootstrap());
        atWest = Lograft.connect(west.bootstrap());
        applications = new MovedApplications(directory);
        createTopics(east.kafkaBootstrap());
        lograft(east, "topic create backlog").orFail();
        applications.countWithStreams(east.kafkaBootstrap());
        eastLoad = new SourceLoad(east.kafkaBootstrap());
        eastLoad.awaitRounds(20);
        awaitCompaction(east);
    }

    @AfterAll
    void stop() {
        try {
            Optional.ofNullable(eastLoad).ifPresent(SourceLoad::close);
            Optional.ofNullable(atEast).ifPresent(Lograft::close);
            Optional.ofNullable(atWest).ifPresent(Lograft::close);
        } finally {
            east.end();
            west.end();
        }
    }

    /** ACLs need security. In its optional mode, the applications need no certificates. */
    private Operator launch(ClusterProcesses brokers, String name) throws IOException {
        Path security = directory.resolve(name + "-security");
        brokers.startSome(
                List.of(),
                directory.resolve(name),
                "security.dir=" + security,
                "security.mode=optional",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "mirror.offsets.interval.ms=1000",
                "log.cleaner.backoff.ms=2000",
                "min.insync.replicas=1",
                // Only a kill is to take a replica out of the ISR, also on a busy machine.
                "broker.session.timeout.ms=8000",
                "replica.lag.time.max.ms=30000");
        Operator admin = new Operator(brokers, security.toString());
        admin.runs("security init");
        brokers.launch(brokers.ids());
        return admin;
    }

    private static void awaitCompaction(ClusterProcesses brokers) {
        Eventually.holds(PATIENCE, "the compacted topic has lost records", () -> {
            List<Seen> kept = records(brokers.kafkaBootstrap(), "latest");
            return kept.size() <= kept.getLast().offset();
        });
    }

    @Test
    @Order(1)
    void onlyASignedInOperatorCreatesAMirrorThatCopiesAcls() {
        eastAdmin.runs("security grant alice read topic:payments --group billing");
        String create = "mirror create old --acls --throttle " + THROTTLE + " --from " + east.kafkaBootstrap();
        assertThat(lograft(west, create).err()).contains("signed in");
        assertThat(atWest.admin().listTopics().toString()).doesNotContain("payments");

        assertThat(westAdmin.runs(create)).contains("User:alice");
        westAdmin.sees("security rules alice", "billing");
        assertThat(westAdmin.runs("security rules alice"))
                .contains("payments")
                .isEqualTo(eastAdmin.runs("security rules alice"));
        awaitAll(atWest, "old", "mirroring");
    }

    /** A slow machine only makes it take longer. The last fetch is not waited for, so one second is given. */
    @Test
    @Order(2)
    void theThrottleHoldsABacklogBack() {
        long startNs = System.nanoTime();
        try (KafkaProducer<String, String> producer = MirrorChecks.producer(east.kafkaBootstrap(), Map.of())) {
            IntStream.range(0, 120)
                    .forEach(i -> producer.send(new ProducerRecord<>("backlog", "x".repeat(THROTTLE / 10))));
        }
        awaitEnd(atWest, "old", "backlog-0", 120);
        Duration taken = Duration.ofNanos(System.nanoTime() - startNs);
        System.out.println("the backlog of 12 seconds took " + taken);
        assertThat(taken).isGreaterThan(Duration.ofSeconds(11));
    }

    @Test
    @Order(3)
    void theCopyContinuesAfterKillsInBothClusters() throws Exception {
        billing = readAndCommit(east.kafkaBootstrap(), "billing");
        awaitReplicas();
        assertThat(atWest.admin().describeTopic("payments").partitions())
                .anyMatch(partition -> VICTIM.contains(partition.leader()));
        west.kill(VICTIM);
        eastLoad.awaitRounds(10);
        awaitPayments();
        east.kill(east.ids());
        west.launch(VICTIM);
        east.restart(east.ids());
        west.awaitReady(VICTIM);
        eastLoad.awaitRounds(10);
        awaitReplicas();
        shipping = readAndCommit(east.kafkaBootstrap(), "shipping");
        eastLoad.awaitRounds(10);
        awaitPayments();
    }

    private void awaitReplicas() {
        Eventually.holds(
                PATIENCE,
                "both replicas are in sync",
                () -> atWest.admin().describeTopic("payments").partitions().stream()
                        .allMatch(partition -> partition.isr().size() == 2));
    }

    /** Waits until the copy has the payments that are committed now. */
    private void awaitPayments() {
        Map<TopicPartition, Long> ends = atEast.admin().endOffsets(PAYMENTS, Isolation.COMMITTED);
        awaitMirror(
                atWest,
                "old",
                "the copy reaches " + ends,
                mirror -> PAYMENTS.stream().allMatch(partition -> ends(mirror).get(partition) >= ends.get(partition)));
    }

    private static Map<TopicPartition, Long> ends(MirrorDescription mirror) {
        return mirror.partitions().stream()
                .collect(Collectors.toMap(
                        MirrorDescription.Partition::partition,
                        copy -> copy.endOffset().orElse(-1)));
    }

    private void awaitSameOffsets() {
        for (String group : List.of("billing", "shipping", "streams-count")) {
            Eventually.holds(
                    PATIENCE,
                    () -> "both clusters have the offsets of " + group + ": "
                            + atEast.admin().groups().committed(group) + " and "
                            + atWest.admin().groups().committed(group),
                    () -> atEast.admin()
                            .groups()
                            .committed(group)
                            .equals(atWest.admin().groups().committed(group)));
        }
    }

    /** The east dies under load. When it returns, its producers write on, so it surely has records that the west lacks. */
    @Test
    @Order(4)
    void theWestTakesOverFromADeadEast() throws Exception {
        awaitSameOffsets();
        awaitAll(atWest, "old", "mirroring");
        east.kill(east.ids());
        try {
            assertThat(lograft(west, "mirror failover old").orFail())
                    .containsPattern("payments +0 +failed-over")
                    .contains("group release streams-count");
        } finally {
            // The load cannot end without its broker.
            east.restart(east.ids());
        }
        eastLoad.awaitRounds(5);
        eastLoad.close();
        eastLoad = null;
    }

    @Test
    @Order(5)
    void groupsAndStreamsContinueInTheWest() throws Exception {
        Map<TopicPartition, Long> ends = ends(atWest.admin().mirrors().describe("old"));
        List<Seen> written = records(east.kafkaBootstrap(), "payments");
        List<Seen> copied = records(west.kafkaBootstrap(), "payments");
        assertThat(copied)
                .hasSizeGreaterThan(300)
                .hasSizeLessThan(written.size())
                .isEqualTo(written.stream()
                        .filter(one -> one.offset() < ends.get(PAYMENTS.get(one.partition())))
                        .toList());
        lograft(west, "mirror verify old").orFail();
        awaitCompaction(west);
        assertThat(lastOfEachKey(west.kafkaBootstrap())).hasSize(25);
        goesOn(west.kafkaBootstrap(), "billing", billing, copied);
        goesOn(west.kafkaBootstrap(), "shipping", shipping, copied);
        countOnceStreamsIsReleased();
        missing = written.size() - copied.size();
    }

    private void countOnceStreamsIsReleased() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> count = threads.submit(() -> {
                applications.countWithStreams(west.kafkaBootstrap());
                return null;
            });
            assertThat(lograft(west, "group explain streams-count --seconds 20").orFail())
                    .contains("its state stores may be ahead", "group release streams-count");
            assertThat(count).isNotDone();
            lograft(west, "group release streams-count").orFail();
            count.get();
        }
    }

    @Test
    @Order(6)
    void theWayBackSavesWhatWasNotCopiedAndTheApplicationsReturn() throws Exception {
        Path saved = directory.resolve("saved.jsonl");
        try (SourceLoad load = new SourceLoad(west.kafkaBootstrap())) {
            load.awaitRounds(5);
            lograft(east, "mirror create back --reverse --save " + saved + " --from " + west.kafkaBootstrap())
                    .orFail();
            billing = readAndCommit(west.kafkaBootstrap(), "billing");
            load.awaitRounds(5);
        }
        assertThat(Files.readAllLines(saved))
                .filteredOn(line -> line.contains("\"payments\""))
                .hasSize(missing);
        awaitSameOffsets();
        lograft(east, "mirror promote back").orFail();

        List<Seen> payments = records(west.kafkaBootstrap(), "payments");
        assertThat(records(east.kafkaBootstrap(), "payments")).isEqualTo(payments);
        assertThat(lastOfEachKey(east.kafkaBootstrap())).hasSize(25).isEqualTo(lastOfEachKey(west.kafkaBootstrap()));
        west.kill(west.ids());
        goesOn(east.kafkaBootstrap(), "billing", billing, payments);
        goesOn(east.kafkaBootstrap(), "shipping", shipping, payments);
        applications.countWithStreams(east.kafkaBootstrap());
    }
}
