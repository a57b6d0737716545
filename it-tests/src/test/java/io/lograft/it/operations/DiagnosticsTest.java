package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Diagnostics;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.FloodingClients;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds the client that floods a cluster, and gathers a debug bundle while brokers fail. */
@Tag("operations")
@OrderedStories
@Tag("long")
class DiagnosticsTest {
    private static final String SECRET = "planted-secret";

    private final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    private Path root;
    private Operator admin;

    @BeforeAll
    void startWithSecrets(@TempDir Path directory) throws IOException {
        root = directory;
        Path security = root.resolve("security");
        admin = new Operator(brokers, security.toString());
        admin.runs("security init");
        brokers.start(
                root,
                "offsets.topic.num.partitions=1",
                "security.dir=" + security,
                "security.mode=optional",
                "sasl.oauthbearer.expected.issuer=https://login.example/?key=" + SECRET);
        Path password = Files.writeString(root.resolve("password"), SECRET);
        admin.runs("security user add shop --password-file " + password);
    }

    @AfterAll
    void stop() {
        brokers.end();
    }

    @Test
    @Order(1)
    void topAndTheListOfClientsNameTheFlooder() {
        try (var _ = FloodingClients.start(brokers);
                Lograft sdk = Lograft.connect(brokers.bootstrap())) {
            operator.sees("cluster top --once", "[1-9][\\d.]* +\\d+ +1 +invoicing\n");
            assertThat(operator.runs("cluster top --once --rows 1")).contains("flooder", "clicks");
            String clients = operator.runs("client list");
            assertThat(clients.lines().skip(1).findFirst().orElseThrow())
                    .containsPattern("flooder +kafka +127.0.0.1:\\d+ .* apache-kafka-java \\d");
            assertThat(clients)
                    .containsPattern("sensors +grpc .* lograft-java")
                    .contains("shop", "invoicing", "webhook");
            assertThat(operator.runs("client list --user nobody")).hasLineCount(1);
            // The broker's own producer, which has passed the simple API's records on, is no client.
            assertThat(sdk.admin().diagnostics().clients().clients())
                    .map(Diagnostics.Client::who)
                    .noneMatch(who -> who.user().startsWith("broker-"));
        }
    }

    @Test
    @Order(2)
    void aBundleHasEachBrokersFilesAndTheFloodersMetricsButNoSecret() {
        // On a busy machine a part may miss its time limit.
        Map<String, String> whole = new TreeMap<>();
        Eventually.holds(Operator.WAIT, () -> "a bundle lacks nothing: " + whole.get("missing.txt"), () -> {
            whole.clear();
            whole.putAll(bundle());
            return !whole.containsKey("missing.txt");
        });
        assertThat(whole.keySet())
                .contains("cluster-health.txt", "topic-describe.txt", "cluster-balance-status.txt", "schema-list.txt");
        for (int id : brokers.ids()) {
            assertThat(whole.get("broker-" + id + "/log.txt"))
                    .contains("starts as broker " + id)
                    .doesNotContain("\"audit\":");
            assertThat(whole.get("broker-" + id + "/threads.txt")).contains("\"metadata\"");
            assertThat(whole.get("broker-" + id + "/settings.txt")).contains("login.example/?[hidden]");
            assertThat(brokers.said(id)).doesNotContain("\"audit\":");
        }
        assertThat(brokers.logDirectory(1).resolve("audit.jsonl")).content().contains("\"audit\":");
        assertThat(String.join("", whole.values()))
                .doesNotContain(SECRET, "PRIVATE KEY")
                .containsPattern("lograft_request_seconds_bucket.protocol=.kafka.,request=.Produce.")
                .containsPattern("lograft_request_seconds_bucket.protocol=.grpc.,request=.PublishOne.")
                .containsPattern("lograft_client_received_bytes_total.user=.ANONYMOUS.,client_id=.flooder.");
    }

    @Test
    @Order(3)
    void aBundleWithoutAQuorumNamesTheBrokersThatItLacks() throws IOException {
        brokers.kill(List.of(1, 2));
        Map<String, String> partial = bundle();
        assertThat(partial.keySet()).contains("broker-3/log.txt").doesNotContain("broker-1/log.txt");
        assertThat(partial.get("missing.txt")).contains("broker 1: no answer", "broker 2: no answer");
    }

    /** The files by their names in the bundle's folder. */
    private Map<String, String> bundle() throws IOException {
        Path file = root.resolve("bundle.zip");
        Shell.Result result = admin.tries("debug bundle", file.toString());
        System.out.println(result.orFail() + result.err());
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(
                        entry.getName().replaceFirst(".*?/", ""),
                        new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
