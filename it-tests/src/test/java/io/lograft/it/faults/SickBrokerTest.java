package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults.Affected;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A broker that lives on with a bad disk or link. The tests print how long the clients were held up. */
@Tag("faults")
class SickBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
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
    void writesGoOnBesideAHungOrSlowDiskAndTheToolsNameIt() throws Exception {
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

                long startNs = System.nanoTime();
                brokers.disk(victim)
                        .slow(
                                brokers.logDirectory(victim),
                                Affected.FSYNCS,
                                Duration.ofMillis(Long.getLong("sick.fsync.ms", 800)));
                Eventually.holds(PATIENCE, "the slow disk is in no ISR", () -> isInNoIsr(cluster, victim));
                System.out.println("a slow disk: it left all ISRs after " + msSince(startNs) + " ms");
                assertThat(probe(victim, "/readyz")).startsWith("503").contains("fsyncs in log directory");
                brokers.disk(victim).heal();
                load.finish(PATIENCE);
                load.audit(cluster);
            }
        }
    }

    @Test
    @Tag("root")
    void transactionsGoOnWhileALinkIsBrokenOneWay() throws Exception {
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
        TestTopic.awaitInSync(cluster, PATIENCE);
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
