package io.lograft.it.speed;

import io.lograft.client.Lograft;
import io.lograft.client.NewMirror;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rates over links with a round trip of 60 ms, or of {@code -Dbench.round.trip.ms}. Broker 1 leads all partitions. The
 * topics have {@code flush.mode=os}, so that the disk is not the limit. It needs root, npm, and Python with grpcio.
 */
class LongLinkBench {
    private static final Duration ROUND_TRIP = Duration.ofMillis(Long.getLong("bench.round.trip.ms", 60));
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int PARTITIONS = 8;

    /** As the manual advises for long links. */
    private static final String SOCKET_BUFFERS = "echo 4096 131072 33554432 | tee /proc/sys/net/ipv4/tcp_[rw]mem";

    @RegisterExtension
    final ClusterProcesses brokers = ClusterProcesses.onHosts(3).withKafka().byLauncher("-Xmx1g");

    @TempDir
    Path directory;

    @Test
    @Timeout(600)
    void rates() throws Exception {
        // TCP remembers the shortest round trip of a connection, so the links are long before any is opened.
        brokers.startSome(List.of(), directory);
        for (int id : brokers.ids()) {
            on(id, "sh", "-c", SOCKET_BUFFERS);
            brokers.hosts().delay(id, id % 3 + 1, ROUND_TRIP);
        }
        brokers.restart(brokers.ids());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()))) {
            admin.createTopics(List.of(topic("alone", List.of(1)), topic("copied", List.of(1, 2, 3))))
                    .all()
                    .get();
        }
        replicate("warming up");
        replicate("replication");
        System.out.print(sdk(2, 1));

        // Both hops are long: from a package to its broker, and from there to the leader.
        String python = on(3, "examples/python-with", "grpc", "google.protobuf").strip();
        on(3, "client/python/assemble", directory.toString());
        System.out.print(
                on(3, "env", "PYTHONPATH=" + directory, python, "bench/clients/far.py", brokers.address(2), "alone"));
        String archive = Shell.inRoot()
                .run(PATIENCE, "client/node/build", directory.toString())
                .orFail()
                .strip();
        Path installed = Files.createDirectories(directory.resolve("@lograft/client"));
        on(3, "tar", "-xzf", archive, "-C", installed.toString(), "--strip-components=1");
        String libraries = directory + ":" + Shell.ROOT.resolve("client/node/node_modules");
        System.out.print(
                on(3, "env", "NODE_PATH=" + libraries, "node", "bench/clients/far.cjs", brokers.address(2), "alone"));

        // The SDK cannot reach the leader, so broker 2 relays its calls. Both hops are long again.
        brokers.stop(List.of(3));
        brokers.hosts().reset(3, 1);
        sdk(3, 2).lines().forEach(line -> System.out.println("through a relay, " + line));
    }

    private String sdk(int host, int bootstrap) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return on(
                host,
                java,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms512m",
                "-cp",
                ClusterProcesses.todaysClassPath(),
                FarClient.class.getName(),
                brokers.address(bootstrap),
                "alone");
    }

    /** Brokers 1 and 2 are a cluster each, and the second copies a backlog of the first. */
    @Test
    @Timeout(600)
    void mirror() throws Exception {
        brokers.startSome(List.of(), directory, "min.insync.replicas=1", "flush.mode=os");
        for (int id : List.of(1, 2)) {
            on(id, "sh", "-c", SOCKET_BUFFERS);
            brokers.configure(
                    id, "metadata.voters=" + id + "@" + brokers.hosts().address(id) + ":" + (brokers.grpcPort(id) + 1));
        }
        brokers.hosts().delay(1, 2, ROUND_TRIP);
        brokers.restart(List.of(1, 2));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaAddress(1)))) {
            admin.createTopics(List.of(topic("copied", List.of(1)))).all().get();
        }
        replicate("writing the backlog");
        replicate("writing more of it");
        try (Lograft standby = Lograft.connect(brokers.address(2))) {
            standby.admin().mirrors().create(NewMirror.of("far", brokers.kafkaAddress(1)));
            List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition("copied", number))
                    .toList();
            LongSupplier copied = () -> standby.admin().endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            FarClient.measure("a mirror", count -> {
                long before = copied.getAsLong();
                Eventually.holds(PATIENCE, "the mirror copies", () -> copied.getAsLong() >= before + count);
                return (int) (copied.getAsLong() - before);
            });
        }
    }

    /** The producer is near the leader, and has more in flight than the link needs. */
    private void replicate(String title) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers.kafkaAddress(1),
                "batch.size",
                1_000_000,
                "max.request.size",
                4_000_000,
                "linger.ms",
                20);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            FarClient.measure(
                    title, FarClient.writing(() -> producer.send(new ProducerRecord<>("copied", FarClient.VALUE))));
        }
    }

    private static NewTopic topic(String name, List<Integer> replicas) {
        Map<Integer, List<Integer>> places = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> places.put(partition, replicas));
        return new NewTopic(name, places)
                .configs(Map.of("flush.mode", "os", "min.insync.replicas", Integer.toString(replicas.size())));
    }

    private String on(int host, String... command) throws Exception {
        return Shell.inRoot()
                .run(
                        PATIENCE,
                        Stream.concat(brokers.hosts().prefix(host).stream(), Stream.of(command))
                                .toArray(String[]::new))
                .orFail();
    }
}
