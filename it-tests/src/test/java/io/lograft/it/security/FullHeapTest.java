package io.lograft.it.security;

import static io.lograft.it.security.KafkaStateLoads.PARTITIONS;
import static io.lograft.it.security.KafkaStateLoads.ROUND;
import static io.lograft.it.security.KafkaStateLoads.commit;
import static io.lograft.it.security.KafkaStateLoads.fill;
import static io.lograft.it.security.KafkaStateLoads.initTransactions;
import static io.lograft.it.security.KafkaStateLoads.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * One broker with 256 MiB of heap and the default limits, whose sum is more than the heap. Clients take all that they can get.
 * {@link FullMemoryPlanTest} does that for all parts of the plan. Here compaction is the only feature, so the state is as
 * large as it can be.
 */
@Tag("operations")
@Timeout(300)
@Tag("long")
final class FullHeapTest {
    private static final int GROUPS = 600;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    private final List<Socket> unfinished = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : unfinished) {
            socket.close();
        }
    }

    @Test
    void aBrokerWhoseLimitsAreAllFullStillServesItsClients(@TempDir Path root) throws Exception {
        broker.start(root, "offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2");
        try (Lograft cluster = Lograft.connect(broker.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("t").withPartitions(PARTITIONS));
        }
        try (KafkaPipeline client = new KafkaPipeline(kafkaPort())) {
            KafkaStateLoads.awaitCoordinators(client);
            for (int first = 0; first < GROUPS; first += ROUND) {
                assertThat(commit(client, first, "")).isEqualTo(ROUND * PARTITIONS);
            }

            assertThat(fill(first -> commit(client, first, "m".repeat(4_000))))
                    .as("offsets with 4 KB of metadata")
                    .isGreaterThan(10_000);
            assertThat(fill(first -> produce(client, first, 1))).as("producers").isGreaterThan(100_000);
            assertThat(fill(first -> initTransactions(client, first)))
                    .as("transactional ids of 30 KB")
                    .isGreaterThan(1_000);
        }
        leaveRequestsUnfinished();

        long liveBytes = broker.liveHeapBytes(1);
        long countedBytes = (long) metricSum("lograft_heap_budget_bytes{");
        System.out.printf("live heap %d MiB, of which %d are counted%n", liveBytes >> 20, countedBytes >> 20);
        assertThat(countedBytes).isLessThan((long) metric("lograft_heap_budget_limit_bytes"));
        assertThat(liveBytes - countedBytes).as("the broker's own part").isLessThan(32L << 20);
        try (KafkaPipeline client = new KafkaPipeline(kafkaPort())) {
            assertThat(commit(client, 0, "")).as("commits of known groups").isEqualTo(ROUND * PARTITIONS);
            assertThat(produce(client, 0, 2)).as("batches of known producers").isEqualTo(ROUND * PARTITIONS);
            assertThat(initTransactions(client, 0)).as("known ids").isEqualTo(ROUND);
        }
        assertThat(metric("lograft_limit_refusals_total{limit=\"heap\"}")).isPositive();
        assertThat(broker.areReady()).isTrue();
    }

    /** Sends all but the last byte of more large requests than the broker has memory for. */
    private void leaveRequestsUnfinished() throws Exception {
        List<FutureTask<Void>> sends = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), kafkaPort());
            unfinished.add(socket);
            FutureTask<Void> send = new FutureTask<>(() -> {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(16 << 20);
                out.write(new byte[(16 << 20) - 1]);
                return null;
            });
            sends.add(send);
            Thread.startVirtualThread(send);
        }
        Eventually.holds(
                Operator.WAIT, "the broker has read one", () -> sends.stream().anyMatch(FutureTask::isDone));
    }

    private int kafkaPort() {
        return broker.grpcPort(1) + 3;
    }

    private double metricSum(String prefix) throws IOException {
        return Prometheus.get("http://" + broker.httpAddress(1) + "/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private double metric(String name) throws IOException {
        return Prometheus.value(Prometheus.get("http://" + broker.httpAddress(1) + "/metrics"), name + " ");
    }
}
