package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.containers.ComposeContainer;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/**
 * The shipped image and compose file: three brokers in containers, used from the host and from inside their network, and
 * one of them killed. bin/test decides by the tag whether this runs; where it runs, it never skips itself.
 */
@Tag("packaging")
@Tag("docker")
@Tag("prometheus")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class DockerComposeTest {
    private static final Duration START_MAX = Duration.ofMinutes(5);
    private static final Duration COMMAND_MAX = Duration.ofSeconds(90);
    private static final Path COMPOSE_FILE = Shell.ROOT.resolve("docker/docker-compose.yml");
    private static final int RECORDS = 2000;

    private static ComposeContainer cluster;
    private static int port;

    /** Testcontainers' own wait for a health check asks the engine without a pause, and takes a core from the brokers. */
    private static final class UntilHealthy extends AbstractWaitStrategy {
        @Override
        protected void waitUntilReady() {
            Eventually.holds(
                    START_MAX,
                    "a broker is healthy",
                    () -> getRateLimiter().getWhenReady(waitStrategyTarget::isHealthy));
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        port = FreePorts.forBrokers(3);
        cluster = new ComposeContainer(COMPOSE_FILE.toFile())
                .withPull(false)
                .withEnv("LOGRAFT_VERSION", TestImages.broker().getVersionPart())
                .withEnv("COMPOSE_PROFILES", "monitoring")
                .withEnv("PROMETHEUS_IMAGE", TestImages.prometheus(directory))
                .withEnv("PROMETHEUS_PORT", Integer.toString(port + 4))
                // Grafana is left out: no image of it can be made without a registry.
                .withServices("broker-1", "broker-2", "broker-3", "prometheus");
        Map<String, String> lastLines = new ConcurrentSkipListMap<>();
        for (int broker = 1; broker <= 3; broker++) {
            String name = instance(broker);
            cluster.withLogConsumer(name, line -> lastLines.put(name, line.getUtf8StringWithoutLineEnding()));
            cluster.withEnv("BROKER_" + broker + "_PORT", Integer.toString(port + 10 * (broker - 1)));
            cluster.withEnv("BROKER_" + broker + "_HTTP_PORT", Integer.toString(port + 10 * (broker - 1) + 2));
            cluster.withEnv("BROKER_" + broker + "_KAFKA_PORT", Integer.toString(port + 10 * (broker - 1) + 3));
            cluster.withEnv("BROKER_" + broker + "_REGISTRY_PORT", Integer.toString(port + 10 * (broker - 1) + 6));
            cluster.withEnv("BROKER_" + broker + "_REST_PORT", Integer.toString(port + 10 * (broker - 1) + 5));
            cluster.waitingFor(name, new UntilHealthy());
        }
        // An address may stand before the port.
        cluster.withEnv("BROKER_3_PORT", "127.0.0.1:" + (port + 20));
        assertThatCode(cluster::start)
                .as(() -> "the last lines of the brokers' logs are " + lastLines)
                .doesNotThrowAnyException();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.stop(); // Removes containers, network and volumes.
        }
    }

    @Test
    void publishesPortsOnLoopbackAlone() throws Exception {
        for (int broker = 1; broker <= 3; broker++) {
            String ports = Shell.inRoot()
                    .run(COMMAND_MAX, "docker", "port", container(broker).getContainerId())
                    .orFail();
            assertThat(ports.lines()).hasSize(5).allMatch(line -> line.contains("-> 127.0.0.1:"));
        }
    }

    @Test
    void theConsoleTakesChangesFromTheHostsBrowser() throws Exception {
        String console = "http://localhost:" + (port + 2);
        HttpRequest create = HttpRequest.newBuilder(URI.create(console + "/api/create-topic"))
                .header("Origin", console)
                .POST(HttpRequest.BodyPublishers.ofString("topic=clicked&partitions=1"))
                .build();
        try (HttpClient browser =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> answer = browser.send(create, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
        assertThat(lograft("localhost:" + port, "", "topic", "list")).contains("clicked");
    }

    /** "compose run" publishes no port, and the broker is a script that prints its environment. */
    @ParameterizedTest
    @CsvSource({
        "PUBLISH_ADDRESS, 127.0.0.1, true",
        "PUBLISH_ADDRESS, 0.0.0.0, ''",
        "BROKER_2_HTTP_PORT, 0.0.0.0:7412, ''"
    })
    void aConsoleThatIsPublishedToAllTakesNoChanges(
            String variable, String value, String expected, @TempDir Path directory) throws Exception {
        Path broker = Files.writeString(directory.resolve("lograft"), "#!/bin/sh\nenv\n");
        Files.setPosixFilePermissions(broker, PosixFilePermissions.fromString("rwxr-xr-x"));
        Shell shell = Shell.inRoot()
                .with("LOGRAFT_VERSION", "test")
                .with("COMPOSE_PROJECT_NAME", "lograft-console-" + port)
                .with("COMPOSE_FILE", COMPOSE_FILE.toString())
                .with(variable, value);
        try {
            String run = "docker compose run --rm --no-deps -T -v \"$0:/opt/lograft/bin/lograft:ro\" broker-2";
            assertThat(shell.run(COMMAND_MAX, "sh", "-c", run, broker.toString())
                            .orFail()
                            .lines())
                    .contains("LOGRAFT_CONSOLE_REMOTE_CHANGES_ENABLE=" + expected);
        } finally {
            shell.run(COMMAND_MAX, "docker", "compose", "down", "--volumes").orFail();
        }
    }

    @Test
    void aSlowStartIsNotUnhealthy() {
        long startPeriod =
                container(1).getContainerInfo().getConfig().getHealthcheck().getStartPeriod();
        assertThat(Duration.ofNanos(startPeriod)).isGreaterThanOrEqualTo(Duration.ofMinutes(15));
    }

    @Test
    void cachesThatCannotBeMadeDoNotFailTheBuild() throws Exception {
        // No broker starts without this jar.
        String prepare = "docker run --rm --network none -u root lograft/broker:test"
                + " sh -c 'rm /opt/lograft/lib/lograft-raft-*.jar && lograft --prepare'";
        assertThat(Shell.inRoot().run(COMMAND_MAX, "sh", "-c", prepare).bothOrFail())
                .contains("warning: the start-up caches could not be created");
    }

    @Test
    void theSdkOnTheHostOutlivesAnyBrokerWithOneAddress() throws Exception {
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        StreamHandler listener = new StreamHandler(logged, new SimpleFormatter());
        Logger grpc = Logger.getLogger("io.grpc");
        grpc.addHandler(listener);
        try (Lograft sdk = Lograft.connect("localhost:" + port)) {
            sdk.admin().createTopic(NewTopic.of("steady").withPartitions(3));
            Producer producer = sdk.producer();
            writeToEachPartition(producer);
            for (int broker = 1; broker <= 3; broker++) {
                String id = container(broker).getContainerId();
                Shell.inRoot().run(COMMAND_MAX, "docker", "kill", id).orFail();
                try {
                    writeToEachPartition(producer);
                } finally {
                    Shell.inRoot().run(COMMAND_MAX, "docker", "start", id).orFail();
                }
                Eventually.holds(
                        START_MAX,
                        "all replicas are in sync again",
                        () -> sdk.admin().describeCluster().underReplicatedPartitions() == 0);
            }
        } finally {
            listener.flush();
            grpc.removeHandler(listener);
        }
        assertThat(logged.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    private static void writeToEachPartition(Producer producer) {
        CompletableFuture<?>[] sent = IntStream.range(0, 3)
                .mapToObj(partition -> producer.send(
                        ProducerRecord.of("steady", "key", "value").withPartition(partition)))
                .toArray(CompletableFuture[]::new);
        assertThat(CompletableFuture.allOf(sent)).succeedsWithin(COMMAND_MAX);
    }

    @Test
    void aBrokerUnpacksNoLibraryWhichAKillWouldLeaveBehind() throws Exception {
        assertThat(container(1)
                        .execInContainer("sh", "-c", "cat /proc/[0-9]*/maps")
                        .getStdout()
                        .lines()
                        .filter(line -> line.matches(".*(rocksdb|snappy|zstd|netty).*[.]so.*")))
                .isNotEmpty()
                .allMatch(line -> line.contains(" /opt/lograft/lib/native/"));
    }

    @Test
    void theHealthCheckNeedsNoJava() throws Exception {
        String check = "PATH=/bin /usr/bin/lograft ready";
        assertThat(container(1).execInContainer("sh", "-c", check).getExitCode())
                .isZero();
        assertThat(container(1)
                        .execInContainer("sh", "-c", "LOGRAFT_LISTENERS=http://:7403 " + check)
                        .getExitCode())
                .isOne();
    }

    @Test
    void prometheusScrapesAllBrokersAndHasTheAlerts() throws Exception {
        Eventually.holds(
                COMMAND_MAX,
                "Prometheus has metrics of three brokers",
                () -> askPrometheus("query?query=count(lograft_is_controller)").contains(",\"3\"]"));
        assertThat(askPrometheus("rules")).contains("LograftPartitionOffline");
    }

    private static String askPrometheus(String question) throws IOException {
        try (InputStream answer = URI.create("http://127.0.0.1:" + (port + 4) + "/api/v1/" + question)
                .toURL()
                .openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // The others need all brokers.
    void survivesTheKillOfAContainerSeenFromHostAndNetwork() throws Exception {
        assertThat(lograft("localhost:" + port, "", "topic", "create", "orders", "-p", "6", "-r", "3"))
                .contains("orders");
        lograft("localhost:" + (port + 10), lines("first"), "produce", "orders");
        assertThat(readByKafkasClient("localhost:" + (port + 3)))
                .containsExactlyInAnyOrderElementsOf(records(lines("first")));

        String killed = container(1).getContainerId();
        Shell.inRoot()
                .run(COMMAND_MAX, "docker", "kill", "--signal", "KILL", killed)
                .orFail();

        lograft("localhost:" + (port + 20), lines("second"), "produce", "orders");
        List<String> expected = Arrays.asList((lines("first") + lines("second")).split("\n", -1));
        String fromHost =
                lograft("localhost:" + (port + 10), "", "consume", "orders", "--from-beginning", "--until-end");
        assertThat(Arrays.asList(fromHost.split("\n", -1))).containsExactlyInAnyOrderElementsOf(expected);

        assertThat(readByKafkasClient("localhost:" + (port + 13)))
                .containsExactlyInAnyOrderElementsOf(records(lines("second")));

        var inside = container(3)
                .execInContainer(
                        "lograft",
                        "--bootstrap",
                        "broker-2:7400",
                        "consume",
                        "orders",
                        "--from-beginning",
                        "--until-end");
        assertThat(inside.getExitCode()).as(inside.getStderr()).isZero();
        var kafkas = container(3)
                .execInContainer(
                        "kafka-topics.sh", "--list", "--exclude-internal", "--bootstrap-server", "localhost:9092");
        assertThat(kafkas.getStdout()).as(kafkas.getStderr()).contains("orders\n");
        assertThat(Arrays.asList(inside.getStdout().split("\n", -1))).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static List<String> records(String lines) {
        return lines.lines().toList();
    }

    /** The next records for the group, which goes on where it was. */
    private static List<String> readByKafkasClient(String bootstrap) {
        List<String> read = new ArrayList<>();
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        properties.put("group.id", "host");
        properties.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            Eventually.holds(COMMAND_MAX, "all records are read", () -> {
                consumer.poll(Duration.ofMillis(500)).forEach(record -> read.add(record.value()));
                return read.size() >= RECORDS;
            });
        }
        return read;
    }

    private static ContainerState container(int broker) {
        return cluster.getContainerByServiceName(instance(broker)).orElseThrow();
    }

    /** The first container of a broker's service; without a number Testcontainers takes the broker's for it. */
    private static String instance(int broker) {
        return "broker-" + broker + "-1";
    }

    private static String lines(String prefix) {
        StringBuilder text = new StringBuilder();
        IntStream.range(0, RECORDS)
                .forEach(i -> text.append(prefix).append(' ').append(i).append('\n'));
        return text.toString();
    }

    /** Runs a command on the host, as a person does; it must succeed. */
    private static String lograft(String bootstrap, String input, String... arguments) throws Exception {
        String[] command = new String[arguments.length + 3];
        command[0] = Shell.ROOT.resolve("bin/lograft").toString();
        command[1] = "--bootstrap";
        command[2] = bootstrap;
        System.arraycopy(arguments, 0, command, 3, arguments.length);
        return Shell.inRoot()
                .with("LOGRAFT_BUILD", "never")
                .run(input, COMMAND_MAX, command)
                .orFail();
    }
}
