package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.cli.CliFailure;
import io.lograft.cli.broker.BrokerDaemonStarter.Return;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker is voter 1 of three; {@code cat} stands in for its process, and the test answers at its HTTP port. */
class BrokerDaemonStarterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final int port = FreePorts.forBrokers(3);
    private final String others = "voter 2 at 127.0.0.1:%d and voter 3 at 127.0.0.1:%d".formatted(port + 10, port + 20);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private Path output;
    private Process process;
    private HttpServer http;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        output = Files.createFile(directory.resolve("broker.out"));
        process = new ProcessBuilder("cat").start();
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 2), 0);
        http.start();
    }

    @AfterEach
    void stop() {
        process.destroy();
        http.stop(0);
    }

    @Test
    void aReadyBrokerIsNamedWithItsProcess() throws Exception {
        answer(200, "ready");
        assertThat(start(Return.ONCE_READY).await(process, 0, TIMEOUT, false)).isZero();
        assertThat(text(out))
                .isEqualTo(
                        "broker 1 is ready at 127.0.0.1:%d (process %d, output in %s)\n", port, process.pid(), output);
    }

    @Test
    void aBrokerThatIsNotReadyInTimeSaysWhy() throws Exception {
        answer(503, "the quorum has no leader");
        assertThatThrownBy(() -> start(Return.ONCE_READY).await(process, 0, Duration.ZERO, false))
                .isInstanceOf(CliFailure.class)
                .hasMessage(
                        "the broker (process %d) is not ready, and has made no progress for 0 s (the quorum has no leader);"
                                + " it keeps running; not up: %s; its output is in %s",
                        process.pid(), others, output);
        assertThat(process.isAlive()).isTrue();
    }

    @Test
    void kafkasScriptLeavesABrokerThatWaitsForOthers() throws Exception {
        answer(503, "the quorum has no leader");
        try (ServerSocket grpc = new ServerSocket()) {
            grpc.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThat(start(Return.ONCE_OTHERS_ARE_NEEDED).await(process, 0, TIMEOUT, false))
                    .isZero();
            assertThat(text(err)).startsWith("note: ").endsWith("waits for " + others + "\n");
        }
    }

    @Test
    void aBrokerThatEndsIsQuotedFromThisStartAlone() throws Exception {
        answer(503, "it starts");
        process.destroyForcibly().waitFor();
        long position = Files.size(Files.writeString(output, "error: OLD: last time\n"));
        assertThat(start(Return.ONCE_READY).await(process, position, TIMEOUT, false))
                .isEqualTo(1);
        assertThat(text(err)).startsWith("error: UNAVAILABLE: the broker exited during startup");

        err.reset();
        Files.writeString(output, "a log line\nerror: NEW: this time\n", StandardOpenOption.APPEND);
        assertThat(start(Return.ONCE_READY).await(process, position, TIMEOUT, false))
                .isEqualTo(1);
        assertThat(text(err)).isEqualTo("error: NEW: this time\n");
    }

    @Test
    void theVotersThatAreWaitedForAreNamed() throws Exception {
        BrokerConfig config = load("metadata.voters=1@localhost:7401,2@b2:7401,3@[::1]:7401");
        assertThat(BrokerDaemonStarter.unreachableVoters(config, address -> false))
                .isEqualTo("voter 2 at b2:7400 and voter 3 at [::1]:7400");
        assertThat(BrokerDaemonStarter.unreachableVoters(
                        config, address -> address.getHostString().equals("b2") && address.getPort() == 7400))
                .isEqualTo("voter 3 at [::1]:7400");
        assertThat(BrokerDaemonStarter.unreachableVoters(config, address -> true))
                .isEmpty();
    }

    @Test
    void onlyAQuorumThatFormsIsCalledANewCluster() {
        assertThat(BrokerDaemonStarter.statusMessage(
                        new ReadyProbe.Readiness("starting", Set.of(StartupWaitReason.ALL_VOTERS)), "voter 2"))
                .isEqualTo("waiting for voter 2; the voters of a new cluster start together");
        assertThat(BrokerDaemonStarter.statusMessage(
                        new ReadyProbe.Readiness("recovering its logs", Set.of()), "voter 2"))
                .as("on restored metadata")
                .isEqualTo("the broker is still starting: recovering its logs");
    }

    private void answer(int status, String reason) throws IOException {
        http.createContext("/readyz", HttpHandlers.of(status, new Headers(), reason));
        // A server's first answer loads classes, which on a busy machine can take longer than a probe waits.
        try (Socket first =
                new Socket(InetAddress.getLoopbackAddress(), http.getAddress().getPort())) {
            first.getOutputStream().write("GET /readyz HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(first.getInputStream().readAllBytes()).asString().endsWith(reason);
        }
    }

    private BrokerDaemonStarter start(Return when) throws ConfigException {
        BrokerConfig config = load(
                "listeners=grpc://127.0.0.1:%d,raft://127.0.0.1:%d,http://127.0.0.1:%d"
                        .formatted(port, port + 1, port + 2),
                "metadata.voters=1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d"
                        .formatted(port + 1, port + 11, port + 21));
        return new BrokerDaemonStarter(config, output, when, printing(out), printing(err));
    }

    private static BrokerConfig load(String... settings) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(), List.of(settings));
    }

    private static PrintStream printing(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
