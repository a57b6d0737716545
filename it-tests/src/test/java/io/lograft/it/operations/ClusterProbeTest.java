package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.ClusterProbe;
import io.lograft.client.Lograft;
import io.lograft.client.TopicListing;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.ProbeTopicNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster health --probe} against real brokers. {@code ProbeCases} has it with TLS and sign-in. */
@Tag("operations")
class ClusterProbeTest {
    private static final String PROBE = "cluster health --probe";

    @RegisterExtension
    final ClusterProcesses brokers =
            new ClusterProcesses(2).withKafka().withRest().withRegistry();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path root;

    @Test
    void everyRouteIsMeasuredAndNothingStays() throws Exception {
        Path bucket = Files.createDirectory(root.resolve("bucket"));
        brokers.start(
                root,
                "remote.storage.url=file://" + bucket,
                "log.remote.storage.enable=true",
                "log.cleanup.policy=compact",
                "delete.topic.enable=false",
                "topic.policy.name.pattern=shop-.*",
                "topic.policy.partitions.min=5");
        awaitUpgrade();

        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> operator.runs(PROBE));
        assertThat(servedCells(operator.runs(PROBE + " -o json")))
                .containsExactly(
                        "grpc 1>1",
                        "grpc 1>2",
                        "grpc 2>1",
                        "grpc 2>2",
                        "simple 1>1",
                        "simple 1>2",
                        "simple 2>1",
                        "simple 2>2",
                        "kafka 1>1",
                        "kafka 2>2",
                        "http 1>1",
                        "http 1>2",
                        "http 2>1",
                        "http 2>2");
        assertThat(other.join()).containsPattern("kafka +2 +" + brokers.kafkaAddress(2) + " +- +[0-9.]+ / [0-9.]+\n");
        assertThat(other.join())
                .contains("answered: the group coordinators", "answered: the schema registry of broker 2");
        assertThat(topics()).isEmpty();
        assertThat(operator.runs("cluster events")).doesNotContain(ProbeTopicNames.PREFIX);

        aClientThatVanishesLeavesNothing();
        Eventually.holds(
                Operator.WAIT, "the replicas are deleted", () -> filesOfProbes().isEmpty());

        operator.runs("broker drain 2");
        assertThat(servedCells(operator.runs(PROBE + " -o json --probe-listeners simple,kafka")))
                .containsExactly("simple 1>1", "simple 2>1", "kafka 1>1");
        operator.runs("broker undrain 2");

        aBrokerThatDiesLeavesNothing();
    }

    /** To a broker, a closed client is the same as one that was killed: its connection ends. */
    private void aClientThatVanishesLeavesNothing() {
        try (Lograft cluster = Lograft.connect(brokers.address(1))) {
            ClusterProbe probe = cluster.admin().openProbe();
            assertThat(cluster.admin().listTopics()).singleElement().satisfies(topic -> {
                assertThat(topic.name()).isEqualTo(probe.topic());
                assertThat(topic.isInternal()).as("what makes mirrors skip it").isTrue();
            });
        }
        Eventually.holds(Operator.WAIT, "the topic is deleted", () -> topics().isEmpty());
    }

    private void aBrokerThatDiesLeavesNothing() {
        try (Lograft cluster = Lograft.connect(brokers.address(2))) {
            assertThat(cluster.admin().openProbe().topic()).startsWith(ProbeTopicNames.PREFIX + "-2-");
            brokers.kill(List.of(2));
        }
        Eventually.holds(Operator.WAIT, "the topic is deleted", () -> topics().isEmpty());
    }

    /**
     * As in a compose cluster whose brokers use the host's addresses for each other: the address that broker 1 has for
     * broker 2 leads back to broker 1, while a client reaches both.
     */
    @Test
    @Tag("long")
    void aBrokerThatCannotForwardIsFound() throws Exception {
        brokers.expectFaults();
        brokers.startSome(List.of(), root, "default.replication.factor=1");
        String external = "advertised.external.addresses=1@" + brokers.address(1) + ",2@" + brokers.address(2);
        brokers.configure(1, external);
        brokers.configure(2, external, "advertised.address=localhost:" + brokers.grpcPort(1));
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);

        Shell.Result result = operator.tries(PROBE + " -o json --probe-http 1@" + brokers.restAddress(1));

        assertThat(result.status()).isOne();
        assertThat(servedCells(result.out()))
                .contains("grpc 2>2", "kafka 2>2", "simple 1>1", "simple 2>1", "http 1>1")
                .doesNotContain("grpc 1>2", "simple 1>2", "http 1>2");
        assertThat(result.err())
                .contains(
                        "probe: simple through broker 1 at " + brokers.address(1) + " to leader 2: the write failed",
                        "leads to broker 1, not to broker 2");
        assertThat(topics()).isEmpty();
    }

    private void awaitUpgrade() {
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.awaitsHealth();
    }

    /** Returns "LISTENER BROKER>LEADER" for each cell with latencies. */
    private static List<String> servedCells(String json) {
        List<String> served = new ArrayList<>();
        JsonNode probe = JsonTrees.parse(json).get("probe");
        for (JsonNode element : probe.get("rows")) {
            JsonNode row = element;
            row.get("cells")
                    .valueStream()
                    .map(JsonTrees::object)
                    .filter(cell -> cell.has("writeMs") && cell.has("readMs"))
                    .forEach(cell -> served.add(JsonTrees.text(row.get("listener")) + " " + row.get("brokerId") + ">"
                            + cell.get("leaderId")));
        }
        return served;
    }

    private List<TopicListing> topics() {
        try (Lograft cluster = Lograft.connect(brokers.address(1))) {
            return cluster.admin().listTopics();
        }
    }

    /** Looks at the brokers' directories and at the bucket. */
    private List<Path> filesOfProbes() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().contains(ProbeTopicNames.PREFIX))
                    .toList();
        }
    }
}
