package io.lograft.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.process.OsProcessState;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CoreCommandLine;
import io.lograft.cli.Deadline;
import io.lograft.cli.broker.BrokerLauncher;
import io.lograft.cli.local.LocalCluster.BrokerState;
import io.lograft.cli.local.LocalCluster.BrokerStatus;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against processes of a stand-in for the broker. */
@Tag("slow")
class LocalClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private int port;

    @BeforeEach
    void create() throws Exception {
        // The JVM takes the first class name as its main class, and all that follows as its arguments.
        System.setProperty(
                BrokerLauncher.FLAGS_PROPERTY,
                String.join(
                        "\n",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StandInBroker.class.getName()));
        port = FreePorts.forBrokers(2);
        cluster = LocalCluster.openOrCreate(directory, 2, port);
    }

    @AfterEach
    void stop() throws Exception {
        System.clearProperty(BrokerLauncher.FLAGS_PROPERTY);
        cluster.stop(TIMEOUT);
    }

    @Test
    void startsAllBrokersAndFindsThemAgain() throws Exception {
        assertThat(cluster.start(TIMEOUT)).containsExactly(1, 2);
        LocalCluster again = LocalCluster.open(directory, 0);
        assertThat(again.status()).extracting(status -> status.state()).containsOnly(BrokerState.READY);
        assertThat(again.start(TIMEOUT)).as("started again").isEmpty();

        long pid = again.kill(2);
        // Not by isAlive, which holds for a dead child until this JVM has reaped it.
        assertThat(ProcessHandle.of(pid).map(OsProcessState::of).orElse(OsProcessState.ENDED))
                .isEqualTo(OsProcessState.ENDED);
        assertThat(cluster.status())
                .extracting(status -> status.state())
                .containsExactly(BrokerState.READY, BrokerState.STOPPED);
        assertThatThrownBy(() -> cluster.kill(2)).hasMessage("broker 2 does not run");

        cluster.restart(2, TIMEOUT);
        cluster.stop(2, TIMEOUT);
        assertThat(cluster.status())
                .extracting(status -> status.state())
                .containsExactly(BrokerState.READY, BrokerState.STOPPED);
        assertThat(cluster.start(TIMEOUT)).containsExactly(2);
        long first = cluster.status().get(0).pid();
        cluster.restart(1, TIMEOUT);
        assertThat(cluster.status().get(0).pid()).isNotEqualTo(first);
        assertThat(again.stop(TIMEOUT)).containsExactly(1, 2);
        assertThat(cluster.status()).extracting(status -> status.state()).containsOnly(BrokerState.STOPPED);
    }

    @Test
    void aClusterOfAnEarlierVersionHasOnlyTheListenersOfAllItsBrokers() throws Exception {
        Files.writeString(directory.resolve("cluster.properties"), "brokers=2\nport=" + port + "\n");
        assertThat(LocalCluster.open(directory, 0).kafkaBootstrap()).isPresent();

        Path home = Files.createDirectories(directory.resolve("broker-1"));
        Files.writeString(home.resolve("broker.properties"), "listeners=grpc://127.0.0.1:" + port + "\n");

        assertThat(LocalCluster.open(directory, 0).kafkaBootstrap()).isEmpty();
    }

    @Test
    void aStartOnAnotherPortPrintsTheBootstrapVariable() throws Exception {
        assertThat(runStart())
                .contains("2 of 2 brokers started, all ready after ")
                .endsWith("For the next commands: export LOGRAFT_BOOTSTRAP=127.0.0.1:" + port + "\n");
    }

    @Test
    void aBrokerThatEndsSaysWhy() throws Exception {
        Path logs = Files.createDirectories(directory.resolve("broker-2/log"));
        Files.createFile(logs.resolve("refuse"));
        assertThatThrownBy(() -> cluster.start(TIMEOUT))
                .isInstanceOf(CliFailure.class)
                .hasMessage("broker 2 exited during startup: error: refused for the test");
    }

    @Test
    void aBrokerThatIsNotReadyInTimeSaysWhy() throws Exception {
        cluster.start(TIMEOUT);
        Files.writeString(directory.resolve("broker-2/log/unready"), "it recovers its logs\n");
        assertThatThrownBy(() -> cluster.start(Duration.ZERO))
                .isInstanceOf(CliFailure.class)
                .hasMessageStartingWith(
                        "broker 2 is not ready, and has made no progress for 0 s (it recovers its logs); its output is in "
                                + directory.resolve("broker-2"));
    }

    @Test
    void aTakenPortIsNamed() throws Exception {
        try (ServerSocket taken = new ServerSocket(port + 10)) {
            assertThatThrownBy(() -> cluster.start(TIMEOUT))
                    .hasMessageContaining("port " + taken.getLocalPort() + " of broker 2 is in use by another program");
        }
        assertThat(directory)
                .as("nothing is left that another port would not fit to")
                .isEmptyDirectory();
    }

    @Test
    void aTakenKafkaPortThatNobodyHasNamedMovesThemAll() throws Exception {
        try (ServerSocket taken = new ServerSocket(port + 13)) {
            String printed = runStart();

            List<String> addresses =
                    List.of(open().kafkaBootstrap().orElseThrow().split(","));
            assertThat(addresses).hasSize(2).doesNotContain("127.0.0.1:" + (port + 3), "127.0.0.1:" + (port + 13));
            assertThat(printed)
                    .contains("Port " + taken.getLocalPort() + " is in use by another program, so the Kafka ports")
                    .contains("bootstrap.servers=" + String.join(",", addresses) + "\n");
        }
    }

    @Test
    void aTakenKafkaPortThatWasNamedIsRefused() throws Exception {
        cluster = LocalCluster.openOrCreate(directory, 2, port, OptionalInt.of(port + 7));
        try (ServerSocket taken = new ServerSocket(port + 8)) {
            assertThatThrownBy(() -> cluster.start(TIMEOUT))
                    .isInstanceOfSatisfying(
                            CliFailure.class,
                            failure -> assertThat(failure.code()).isEqualTo("PORT_TAKEN"))
                    .hasMessageContainingAll("port " + taken.getLocalPort() + " of broker 2", "--kafka-port");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"4, registry://, rest://", "15, rest://, registry://"})
    void anotherListenerWithATakenPortIsOnNoBroker(int offset, String omitted, String kept) throws Exception {
        try (ServerSocket taken = new ServerSocket(port + offset)) {
            assertThat(runStart()).contains("Port " + taken.getLocalPort() + " is in use by another program, so");
        }
        open().restart(2, TIMEOUT);

        for (String broker : List.of("broker-1", "broker-2")) {
            assertThat(directory.resolve(broker + "/broker.properties"))
                    .content()
                    .contains("kafka://", kept)
                    .doesNotContain(omitted);
        }
    }

    @Test
    void theListenersChangeOnlyWhenAllBrokersStart() throws Exception {
        cluster.start(TIMEOUT);
        Optional<String> usual = cluster.kafkaBootstrap();
        cluster.stop(2, TIMEOUT);
        assertThatThrownBy(() -> LocalCluster.openOrCreate(directory, 0, 0, OptionalInt.of(0))
                        .start(TIMEOUT))
                .hasMessageContainingAll("is running with other Kafka ports", "local stop");

        try (ServerSocket taken = new ServerSocket(port + 13)) {
            assertThatThrownBy(() -> open().start(TIMEOUT))
                    .hasMessageContainingAll("port " + taken.getLocalPort() + " of broker 2", "local stop");
            cluster.stop(TIMEOUT);
            open().start(TIMEOUT);
        }
        Optional<String> moved = open().kafkaBootstrap();
        open().restart(1, TIMEOUT);
        assertThat(open().kafkaBootstrap()).isEqualTo(moved).isNotEqualTo(usual);

        cluster.stop(TIMEOUT);
        open().start(TIMEOUT);
        assertThat(open().kafkaBootstrap()).isEqualTo(usual);
    }

    @Test
    void aBrokerThatWasStartedByHandIsFoundAndStopped() throws Exception {
        cluster.start(TIMEOUT);
        cluster.stop(2, TIMEOUT);
        Path home = directory.resolve("broker-2");
        Process byHand = BrokerLauncher.start(
                List.of("-c", home.resolve("broker.properties").toString()), home.resolve("by-hand.out"), Set.of());
        try {
            assertThat(new Deadline(TIMEOUT).until(() -> ReadyProbe.isReady(port + 12), 20))
                    .isTrue();

            assertThat(cluster.status().get(1))
                    .returns(BrokerState.READY, BrokerStatus::state)
                    .returns(byHand.pid(), BrokerStatus::pid);
            assertThat(cluster.start(TIMEOUT)).isEmpty();
            assertThat(cluster.stop(TIMEOUT)).containsExactly(1, 2);
            assertThat(OsProcessState.of(byHand.toHandle())).isEqualTo(OsProcessState.ENDED);
        } finally {
            byHand.destroyForcibly().waitFor();
        }
    }

    private LocalCluster open() throws IOException {
        return LocalCluster.open(directory, 0);
    }

    /** Runs {@code local start}, and returns what it has printed. */
    private String runStart() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        String[] arguments = {"local", "start", "-n", "2", "--dir", directory.toString(), "--port", "" + port};
        assertThat(CoreCommandLine.run(arguments, Map.of(), out, print))
                .as("%s", out)
                .isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void anotherShapeInTheSameDirectoryIsRefused() throws Exception {
        Files.writeString(directory.resolve("cluster.properties"), "brokers=2\nport=" + port + "\n");
        assertThatThrownBy(() -> LocalCluster.openOrCreate(directory, 3, 0))
                .hasMessageContaining("has 2 brokers, not 3");
        assertThatThrownBy(() -> LocalCluster.open(directory, port + 1)).hasMessageContaining("has port " + port);
        assertThat(LocalCluster.openOrCreate(directory, 0, 0).brokerCount()).isEqualTo(2);
        assertThatThrownBy(() -> LocalCluster.open(directory.resolve("none"), 0))
                .hasMessageContaining("holds no local cluster");
        assertThatThrownBy(() -> cluster.kill(3)).hasMessageContaining("has brokers 1 to 2");
    }
}
