package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka clients of many languages and versions, with Kafka Connect and Kafka Streams, all at once on one cluster of which a
 * broker is killed. Then each client runs again after a restart, a deletion of records and a recreation of its topic. Left
 * out, with a line that says so, are those whose language is not on this machine.
 */
@Tag("kafka")
@Tag("long")
class EveryClientTest {
    private static final int RECORDS = Integer.getInteger("kafka.records", 4_000);
    private static final int LINES = 500;
    /** What the clients print stays here. */
    private static final Path OUTPUT = Path.of("target", "kafka-clients");

    private static final Duration LONG = Duration.ofMinutes(3);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir
    Path directory;

    @Test
    void nothingIsLostWhenABrokerIsKilled() throws Exception {
        List<ExampleClient> clients = ExampleClients.build();
        assertThat(clients).as("the clients for Java need only Maven").isNotEmpty();
        Files.createDirectories(OUTPUT);
        brokers.start(directory);
        List<ClientRun> runs = new ArrayList<>();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                FileAndWords files =
                        FileAndWords.start(cluster, brokers.kafkaBootstrap(), FreePorts.forBrokers(1), directory)) {
            // Connect and Streams start slowly, and the clients must still be writing when the broker is killed.
            files.write(LINES);
            files.awaitAll(LONG);
            try {
                for (ExampleClient client : clients) {
                    runs.add(ClientRun.start(client, RECORDS, cluster, brokers.kafkaBootstrap(), OUTPUT));
                }
                Eventually.holds(
                        LONG,
                        () -> "both read in each group: " + runs,
                        () -> runs.stream().allMatch(ClientRun::isShared));
                runs.forEach(ClientRun::beforeFault);
                brokers.kill(List.of(2));
                files.write(LINES);
                brokers.restart(List.of(2));
                Eventually.holds(
                        LONG,
                        () -> "all clients have ended: " + runs,
                        () -> runs.stream().allMatch(ClientRun::hasEnded));
                Eventually.holds(
                        LONG,
                        () -> "each group has read all: " + runs,
                        () -> runs.stream().allMatch(ClientRun::hasReadAll));
                files.awaitAll(LONG);
                runs.forEach(ClientRun::assertNothingLost);
            } finally {
                for (ClientRun run : runs) {
                    run.close();
                }
            }
        }
        brokers.stop(brokers.ids());
        brokers.restart(brokers.ids());
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            LaterRuns later = new LaterRuns(clients, cluster, brokers.kafkaBootstrap(), OUTPUT);
            later.afterRestart();
            later.afterDeletionOfRecords();
            later.afterRecreation();
        }
    }
}
