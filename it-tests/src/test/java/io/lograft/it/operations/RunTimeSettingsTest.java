package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Running brokers follow the settings in the metadata, and their topics follow the files once they agree. */
@Tag("operations")
class RunTimeSettingsTest {
    private static final String SETTINGS = "topic describe orders --all-settings";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).withKafka();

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
    }

    private void restartWithoutFsyncs(int broker) {
        brokers.stop(List.of(broker));
        brokers.configure(broker, "flush.mode=os");
        brokers.restart(List.of(broker));
    }

    private void assertThatKafkaListenerCloses(String clientAddress) throws IOException {
        String listener = brokers.kafkaAddress(1);
        int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.ofLiteral(clientAddress), 0)) {
            client.setSoTimeout(Math.toIntExact(Operator.WAIT.toMillis()));
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }
}
