package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.TopicPartition;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers whose advertised addresses do not lead to them. */
@Tag("clients")
@Tag("long")
class WrongAddressTest {
    private static final Duration WAIT = Duration.ofMinutes(2);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2);

    @TempDir
    Path root;

    @Test
    void aReaderNamesThePartitionThatNoRouteReaches() throws Exception {
        brokers.startSome(List.of(1), root);
        brokers.configure(2, "advertised.address=localhost:" + brokers.grpcPort(1));
        brokers.expectFaults();
        brokers.restart(List.of(2));
        try (Lograft cluster = Lograft.connect(brokers.address(1))) {
            cluster.admin().createTopic(NewTopic.of("orders").withPartitions(2).withReplication(1));
            List<TopicPartition> partitions = List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
            List<String> warnings = new ArrayList<>();
            Consumer consumer = cluster.consumer();
            consumer.onWarning(warnings::add);
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));

            Eventually.holds(
                    WAIT,
                    "the reader warns",
                    () -> consumer.poll(Duration.ofSeconds(1)).isEmpty() && !warnings.isEmpty());

            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("partition orders-", "cannot be read", "leads to broker 1, not to broker 2");
        }
    }

    @Test
    void aClientGivesUpAnAddressThatAcceptsAndNeverAnswers() throws Exception {
        try (ServerSocket deadTunnel = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            brokers.startSome(List.of(1), root, "advertised.address=127.0.0.1:" + deadTunnel.getLocalPort());
            try (Lograft cluster = Lograft.connect(brokers.address(1))) {
                cluster.admin().createTopic(NewTopic.of("orders").withReplication(1));

                assertThat(cluster.producer().send(ProducerRecord.of("orders", "one tea")))
                        .succeedsWithin(WAIT);
            }
        }
    }
}
