package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.CpuLimit;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.LeftOut;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers form a cluster and restart in turn under load, each limited to a quarter of a core. The launcher starts
 * them with its own options, and without the start-up caches, which is the slower case. It needs root.
 */
@Tag("operations")
@Tag("soak")
class QuarterCoreTest {
    private static final String TOPIC = "orders";
    private static final int RATE = 50;

    /** The timeout of the Helm chart's probes. */
    private static final int PROBE_TIMEOUT_MS = 5_000;

    @RegisterExtension
    final ClusterProcesses brokers =
            new ClusterProcesses(3).byLauncher("").withKafka().withRest();

    private final Operator operator = new Operator(brokers);
    private final List<CpuLimit> limits = new ArrayList<>();
    private final List<String> events = new ArrayList<>();

    @TempDir
    Path root;

    @AfterEach
    void removeLimits() throws IOException {
        brokers.ids().stream().limit(limits.size()).forEach(id -> System.out.println(brokers.tail(id)));
        brokers.end();
        for (CpuLimit limit : limits) {
            limit.close();
        }
    }

    @Test
    void brokersStartAndRestartInTurn() throws Exception {
        for (int id : brokers.ids()) {
            CpuLimit limit = CpuLimit.of(0.25)
                    .orElseThrow(() -> LeftOut.forLackOf("control groups", "the test with a CPU limit"));
            limits.add(limit);
            brokers.limit(id, limit);
        }
        brokers.start(root);
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);

        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(TOPIC).withPartitions(6).withReplication(3));
            try (RecordLoad load = RecordLoad.start(cluster, TOPIC, LoadShape.DEFAULT.of(0, RATE));
                    KafkaLoad kafka =
                            KafkaLoad.start(cluster, Map.of("bootstrap.servers", brokers.kafkaBootstrap()), RATE)) {
                kafka.awaitReaders(Operator.WAIT);
                for (int id : brokers.ids()) {
                    load.awaitMore(RATE, Operator.WAIT);
                    assertThat(cluster.admin().describeCluster().brokers())
                            .allMatch(broker -> broker.sicknesses().isEmpty(), "has no verdict");
                    restart(id);
                }
                load.finish(Operator.WAIT);
                load.audit(cluster);
                kafka.finish(Operator.WAIT);
            }
        }
        operator.awaitsHealth();
        System.out.print(operator.runs("cluster health --probe"));

        brokers.ids().forEach(this::collectEvents);
        assertThat(events)
                .as("what befalls a broker that is taken for sick or dead")
                .noneMatch(event -> event.matches(".*(is healthy again|is fenced, because).*"));
        for (int id : brokers.ids()) {
            assertThat(brokers.said(id)).doesNotContain(" is not done after ", " ERROR ");
            assertThat(limits.get(id - 1).throttledPeriods()).isPositive();
        }
    }

    /** Restarts a broker as a StatefulSet does, while the others must pass their liveness probes. */
    private void restart(int id) {
        collectEvents(id);
        brokers.stop(List.of(id));
        brokers.launch(List.of(id));
        Eventually.holds(Operator.WAIT.multipliedBy(2), () -> "broker " + id + " is in sync", () -> {
            brokers.ids().stream()
                    .filter(other -> other != id)
                    .forEach(other -> assertThat(passes(other, "/healthz")).isTrue());
            return passes(id, "/readyz?in-sync");
        });
    }

    /** A broker forgets its events when it stops. */
    private void collectEvents(int id) {
        events.addAll(operator.runs("cluster events -b " + brokers.address(id))
                .lines()
                .toList());
    }

    private boolean passes(int id, String path) {
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create("http://" + brokers.httpAddress(id) + path)
                    .toURL()
                    .openConnection();
            probe.setConnectTimeout(PROBE_TIMEOUT_MS);
            probe.setReadTimeout(PROBE_TIMEOUT_MS);
            try {
                return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                probe.disconnect();
            }
        } catch (IOException unanswered) {
            return false;
        }
    }
}
