package io.lograft.it.faults;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.DiskFaults.Affected;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A broker that lives on with a bad disk or link. The tests print how long the clients were held up. */
@Tag("faults")
@Tag("long")
class SickBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    private static final String PROBES = "probes";
    private static final String[] SETTINGS = {
        "health.probation.ms=1000",
        "leader.rebalance.delay.ms=0",
        "leader.imbalance.check.interval.seconds=1",
        "offsets.topic.num.partitions=3",
        "transaction.state.log.num.partitions=3"
    };

    @RegisterExtension
    final ClusterProcesses brokers = (Hosts.arePossible() ? ClusterProcesses.onHosts(3) : new ClusterProcesses(3))
            .withKafka()
            .withDiskFaults();

    @TempDir
    Path directory;

    @Test
    void writesContinueBesideAHungOrSlowDiskAndTheToolsNameIt() throws Exception {
        brokers.start(directory, SETTINGS);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                KafkaProducer<String, String> kafka = kafkaProducer(Map.of())) {
            TestTopic.create(cluster);
            TestTopic.create(cluster, PROBES);
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT.of(100, 100))) {
                load.awaitMore(100, PATIENCE);
                writeToAll(kafka);
                int victim = cluster.admin().describeCluster().controllerId() % 3 + 1;
                hang("fsyncs hang", victim, brokers.logDirectory(victim), Affected.FSYNCS, load, kafka);
                assertNamed(cluster, victim, "an fsync in log directory " + brokers.logDirectory(victim) + " hangs");
                heal(cluster, victim);
                TestTopic.awaitInSync(cluster, PATIENCE);

                int controller = cluster.admin().describeCluster().controllerId();
                hang(
                        "all of the controller's disk hangs",
                        controller,
                        ClusterProcesses.home(directory, controller),
                        Affected.ALL,
                        load,
                        kafka);
                assertThat(probe(controller, "/healthz")).contains("is sick", "hangs");
                heal(cluster, controller);
                TestTopic.awaitInSync(cluster, PATIENCE);

                long startNs = System.nanoTime();
                brokers.disk(victim)
                        .slow(
                                brokers.logDirectory(victim),
                                Affected.FSYNCS,
                                Duration.ofMillis(Long.getLong("sick.fsync.ms", 800)));
                Eventually.holds(PATIENCE, "the slow disk is in no ISR", () -> isInNoIsr(cluster, victim));
                System.out.println("a slow disk: it left all ISRs after " + msSince(startNs) + " ms");
                assertThat(probe(victim, "/readyz"))
                        .startsWith("503")
                        .contains("commits wait for it alone, because an fsync");
                brokers.disk(victim).heal();
                load.finish(PATIENCE);
                load.audit(cluster);
            }
        }
    }

    @Test
    void writesAreFastAgainBesideAStutteringDisk() throws Exception {
        brokers.start(directory, SETTINGS);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                KafkaProducer<String, String> kafka = kafkaProducer(Map.of("linger.ms", 0));
                ScheduledExecutorService stutter = Executors.newSingleThreadScheduledExecutor()) {
            TestTopic.create(cluster, PROBES);
            // The first seconds warm up. A broker is not judged for its slowness just after its start either.
            medianWriteMs(kafka, Duration.ofSeconds(7));
            double usualMs = medianWriteMs(kafka, Duration.ofSeconds(3));
            int victim = cluster.admin().describeCluster().controllerId() % 3 + 1;
            DiskFaults disk = brokers.disk(victim);

            long startNs = System.nanoTime();
            var unusedHangs = stutter.scheduleAtFixedRate(
                    () -> disk.hang(brokers.logDirectory(victim), Affected.FSYNCS), 0, 4_000, MILLISECONDS);
            var unusedHeals = stutter.scheduleAtFixedRate(disk::heal, 2_500, 4_000, MILLISECONDS);
            Eventually.holds(PATIENCE, "the stuttering disk is in no ISR", () -> {
                medianWriteMs(kafka, Duration.ofMillis(500));
                return isInNoIsr(cluster, victim);
            });
            long foundMs = msSince(startNs);
            // This covers a whole period of the stutter, and is longer than the probation.
            double laterMs = medianWriteMs(kafka, Duration.ofSeconds(4));
            System.out.printf(
                    "a stuttering disk: it left all ISRs after %d ms, and then the p50 was %.1f ms, against %.1f before%n",
                    foundMs, laterMs, usualMs);

            assertThat(laterMs).isLessThan(Math.max(400, 2 * usualMs));
            assertThat(new Operator(brokers).tries("cluster health").err())
                    .contains("broker " + victim + " is sick: ", "an fsync in log directory");
        }
    }

    @Test
    void aLeaderThatStandsStillGivesWayAlthoughAnotherBrokerIsSick() throws Exception {
        brokers.start(directory, SETTINGS);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                KafkaProducer<String, String> kafka = kafkaProducer(Map.of())) {
            ReplicatedTopics.create(
                    cluster.admin(),
                    NewTopic.of(PROBES)
                            .withPartitions(TestTopic.PARTITIONS)
                            .withReplication(3)
                            .withConfig("min.insync.replicas", "1")
                            .withConfig("flush.mode", "commit"));
            writeToAll(kafka);
            int healthy = cluster.admin().describeCluster().controllerId();
            int first = healthy % 3 + 1;
            int second = first % 3 + 1;
            brokers.disk(first).hang(brokers.logDirectory(first), Affected.FSYNCS);
            writeToAll(kafka);

            brokers.disk(second).hang(brokers.logDirectory(second), Affected.ALL);
            writeToAll(kafka);
            Eventually.holds(
                    PATIENCE,
                    "the verdict is logged with the stack of the write",
                    () -> Pattern.compile("is sick: a network thread is blocked\\Rthread .*(\\R\\tat .*)*write")
                            .matcher(brokers.said(second))
                            .find());

            brokers.disk(first).heal();
            heal(cluster, second);
            assertThat(brokers.said(healthy)).doesNotContain("broker " + healthy + " is sick", "is sick: its link");
        }
    }

    @Test
    @Tag("root")
    void transactionsCommitWhileALinkIsBrokenOneWay() throws Exception {
        brokers.start(directory, SETTINGS);
        // These ids have three different coordinators.
        List<KafkaProducer<String, String>> producers = Stream.of("a", "b", "c")
                .map(id -> kafkaProducer(Map.of("transactional.id", id)))
                .toList();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.create(cluster, PROBES);
            producers.forEach(KafkaProducer::initTransactions);
            producers.forEach(SickBrokerTest::transact);
            int one = cluster.admin().describeCluster().controllerId() % 3 + 1;
            int other = one % 3 + 1;

            long startNs = System.nanoTime();
            brokers.hosts().cutOneWay(one, other);
            producers.forEach(SickBrokerTest::transact);
            // The next transaction waits for the markers of the last one.
            producers.forEach(SickBrokerTest::transact);
            System.out.println("a one-way link: all producers had committed twice after " + msSince(startNs) + " ms");

            Eventually.holds(
                    PATIENCE,
                    "the link is named",
                    () -> new Operator(brokers)
                            .tries("cluster health")
                            .err()
                            .contains("broker " + Math.max(one, other) + " is sick: its link with broker "
                                    + Math.min(one, other)));
        } finally {
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    private void hang(
            String what, int broker, Path place, Affected calls, RecordLoad load, KafkaProducer<String, String> kafka) {
        writeToAll(kafka);
        load.beginWindow();
        long startNs = System.nanoTime();
        brokers.disk(broker).hang(place, calls);
        writeToAll(kafka);
        long kafkaMs = msSince(startNs);
        load.awaitMore(600, PATIENCE);
        System.out.println(what + ": Kafka's producer waited " + kafkaMs + " ms, and the SDK "
                + load.longestPause().toMillis() + " ms");
    }

    private void assertNamed(Lograft cluster, int broker, String symptom) throws Exception {
        Eventually.holds(PATIENCE, "the broker is in no ISR", () -> isInNoIsr(cluster, broker));
        String sentence = "broker " + broker + " is sick: " + symptom;
        Operator operator = new Operator(brokers);
        for (String command :
                List.of("cluster health", "broker log-dirs", "partition explain probes 0", "cluster events")) {
            Shell.Result result = operator.tries(command);
            assertThat(result.out() + result.err()).as(command).contains(sentence);
        }
        assertThat(probe(broker, "/readyz")).startsWith("503 " + sentence);
        assertThat(probe(broker % 3 + 1, "/metrics"))
                .contains("lograft_broker_is_sick{broker_id=\"" + broker + "\"} 1");
    }

    private void heal(Lograft cluster, int broker) {
        brokers.disk(broker).heal();
        Eventually.holds(
                PATIENCE,
                "broker " + broker + " has returned",
                () -> cluster.admin().describeTopic(PROBES).partitions().stream()
                        .allMatch(partition -> !partition.isUnderReplicated()
                                && partition.leader() == partition.replicas().getFirst()));
    }

    private static boolean isInNoIsr(Lograft cluster, int broker) {
        return cluster.admin().describeTopic(PROBES).partitions().stream()
                .noneMatch(partition -> partition.isr().contains(broker));
    }

    /** Its request timeout is longer than the test's patience, so only the brokers can make it move on. */
    private KafkaProducer<String, String> kafkaProducer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", brokers.kafkaBootstrap());
        settings.put("request.timeout.ms", 110_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void transact(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        writeToAll(producer);
        producer.commitTransaction();
    }

    private static void writeToAll(KafkaProducer<String, String> producer) {
        IntStream.range(0, TestTopic.PARTITIONS)
                .mapToObj(partition -> producer.send(new ProducerRecord<>(PROBES, partition, "key", "value")))
                .toList()
                .forEach(sent -> assertThat(sent).succeedsWithin(PATIENCE));
    }

    /** Writes 50 records a second without waiting for them, so that a stall delays many, and returns their median time. */
    private static double medianWriteMs(KafkaProducer<String, String> producer, Duration duration) {
        Queue<Long> tookNs = new ConcurrentLinkedQueue<>();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 0; i < duration.dividedBy(WRITE_INTERVAL); i++) {
            long startNs = System.nanoTime();
            sent.add(producer.send(
                    new ProducerRecord<>(PROBES, i % TestTopic.PARTITIONS, "key", "value"),
                    (written, failure) -> tookNs.add(System.nanoTime() - startNs)));
            Faults.pause(WRITE_INTERVAL);
        }
        sent.forEach(each -> assertThat(each).succeedsWithin(PATIENCE));
        return tookNs.stream().sorted().toList().get(tookNs.size() / 2) / 1e6;
    }

    /** The status and the body. */
    private String probe(int broker, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + brokers.httpAddress(broker) + path))
                            .timeout(PATIENCE)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private static long msSince(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}
