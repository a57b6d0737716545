package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Running brokers follow the settings in the metadata, and their topics follow the files once they agree. */
@Tag("operations")
@Tag("long")
class RunTimeSettingsTest {
    private static final String CREATION_RATE = "max.connection.creation.rate";
    private static final String SETTINGS = "topic describe orders --all-settings";

    @RegisterExtension
    final ClusterProcesses brokers =
            new ClusterProcesses(2).withKafka().withRest().withRegistry();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void changesReachTopicsAndListenersAndSurviveARestart() throws IOException {
        brokers.start(directory);
        operator.runs("topic create orders");
        operator.runs("broker config --set min.insync.replicas=1 --set max.connections.per.ip.overrides=127.0.0.2:0");
        assertThat(operator.runs(SETTINGS))
                .containsPattern("min.insync.replicas +1 +all brokers")
                .containsPattern("flush.mode +quorum +default");
        assertThatKafkaListenerCloses("127.0.0.2");

        restartWithoutFsyncs(1);
        operator.sees("cluster health", "broker 1: its file has flush.mode=os, but quorum applies");
        restartWithoutFsyncs(2);

        operator.sees(SETTINGS, "flush.mode +os +--set");
        assertThatKafkaListenerCloses("127.0.0.2");

        theCreationRateHoldsWhereTheManualSaysSo();
    }

    /** {@code ListenerLimitsTest} has the other rows of this table. */
    private void theCreationRateHoldsWhereTheManualSaysSo() throws IOException {
        operator.runs("broker config --set " + CREATION_RATE + "=2");
        StringBuilder row = new StringBuilder("| `" + CREATION_RATE + "` |");
        Eventually.holds(Operator.WAIT, "the rate applies", () -> delaysConnections(brokers.kafkaAddress(1)));
        for (String listener : List.of(
                brokers.address(1),
                brokers.kafkaAddress(1),
                brokers.restAddress(1),
                brokers.registryAddress(1),
                brokers.httpAddress(1))) {
            row.append(delaysConnections(listener) ? " yes |" : " no |");
        }
        assertThat(Files.readAllLines(Shell.ROOT.resolve("docs/reference/limits.md")))
                .contains(row.toString());
    }

    private boolean delaysConnections(String listener) throws IOException {
        List<String> before = delayCount();
        for (int i = 0; i < 6; i++) {
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), portOf(listener))) {
                client.setSoTimeout(Math.toIntExact(Operator.WAIT.toMillis()));
                // The broker closes its side only after it has accepted the connection.
                client.shutdownOutput();
                client.getInputStream().readAllBytes();
            }
        }
        return !delayCount().equals(before);
    }

    private List<String> delayCount() throws IOException {
        try (InputStream metrics = URI.create("http://" + brokers.httpAddress(1) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("lograft_limit_refusals") && line.contains(CREATION_RATE))
                    .toList();
        }
    }

    private static int portOf(String listener) {
        return Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
    }

    private void restartWithoutFsyncs(int broker) {
        brokers.stop(List.of(broker));
        brokers.configure(broker, "flush.mode=os");
        brokers.restart(List.of(broker));
    }

    private void assertThatKafkaListenerCloses(String clientAddress) throws IOException {
        int port = portOf(brokers.kafkaAddress(1));
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(clientAddress), 0)) {
            client.setSoTimeout(Math.toIntExact(Operator.WAIT.toMillis()));
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }
}
