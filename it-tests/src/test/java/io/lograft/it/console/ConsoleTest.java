package io.lograft.it.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.FloodingClients;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import io.lograft.testing.FreePorts;
import io.lograft.testing.TestSize;
import java.io.FileNotFoundException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Fills a cluster for the browser tests in src/test/console, and runs them. */
@Tag("console")
@Tag("chromium")
class ConsoleTest {
    /** The gate leaves out the pages that need a flood, a second cluster or an identity provider. */
    private static final boolean HAS_ALL_PAGES = TestSize.of(false, true);

    private static final String MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).withKafka();

    @RegisterExtension
    final ClusterProcesses mirrored = new ClusterProcesses(1).withKafka();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void eachPageWorksInChromium() throws Exception {
        Shell node = BrowserScripts.shell();
        String registryPort = Integer.toString(FreePorts.one());
        brokers.configure(1, "schema.registry.url=http://127.0.0.1:" + registryPort);
        brokers.configure(2, "console.enable=false");
        brokers.start(directory, "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            fill(cluster);
            beginTransaction(cluster, MARKUP, "spare-1");
            beginTransaction(cluster, "0-younger", "spare-2");
            beginSlowMove(cluster);

            BrowserScripts.assertPass(
                    node.with("CONSOLE", "http://" + brokers.httpAddress(1))
                            .with("REGISTRY_PORT", registryPort)
                            .with("LOGRAFT_BOOTSTRAP", brokers.bootstrap()),
                    "console.test.js");
        }
        assertThat(operator.runs("group describe billing")).containsPattern("orders +0 +140 ");
        assertThat(brokers.said(1)).containsPattern("console: /api/grow-topic from .*spare-4.*: done");
        assertThatThrownBy(() -> Prometheus.get("http://" + brokers.httpAddress(2)))
                .isInstanceOf(FileNotFoundException.class);
        if (HAS_ALL_PAGES) {
            showFloodAndMirror(node.with("CONSOLE", "http://" + brokers.httpAddress(1)));
        }
        signIn(node);
    }

    private void showFloodAndMirror(Shell node) throws Exception {
        try (var _ = FloodingClients.start(brokers)) {
            BrowserScripts.assertPass(node, "clients.test.js");
        }

        mirrored.start(directory.resolve("mirrored"));
        try (Lograft source = Lograft.connect(mirrored.bootstrap());
                Producer producer = source.producer()) {
            source.admin().createTopic(NewTopic.of("archive").withPartitions(2));
            IntStream.range(0, 3)
                    .forEach(i ->
                            producer.send(ProducerRecord.of("archive", "old").withPartition(1)));
        }
        operator.runs("mirror create east --from " + mirrored.kafkaBootstrap());
        BrowserScripts.assertPass(node, "mirrors.test.js");
        mirrored.kill(mirrored.ids());
    }

    private void signIn(Shell node) throws Exception {
        Path files = directory.resolve("security");
        Operator admin = new Operator(brokers, files.toString());
        admin.runs("security init");
        ECKey issuerKey = new ECKeyGenerator(Curve.P_256).generate();
        Path published = Files.writeString(directory.resolve("keys.json"), new JWKSet(issuerKey).toString());
        String issuer = "http://127.0.0.1:" + FreePorts.one();
        brokers.kill(brokers.ids());
        brokers.ids()
                .forEach(id -> brokers.configure(
                        id,
                        "security.dir=" + files,
                        "security.audit.file=" + directory.resolve("audit-" + id),
                        "sasl.oauthbearer.jwks.endpoint.url=" + published.toUri(),
                        "sasl.oauthbearer.expected.issuer=" + issuer,
                        "sasl.oauthbearer.expected.audience=lograft",
                        "sasl.oauthbearer.groups.claim.name=groups",
                        "console.oidc.client.id=console"));
        brokers.restart(brokers.ids());
        admin.runs("security user add alice --generate");
        admin.runs("security grant alice read orders");
        admin.runs("security grant alice describe hostile");
        admin.runs("security user add boss --generate");
        admin.runs("security role add admin boss");
        admin.runs("security user add vera --generate");
        admin.runs("security role add viewer vera");
        Shell secure = node.with("CONSOLE", "https://" + brokers.httpAddress(1)).with("USERS", files + "/users");
        BrowserScripts.assertPass(secure, "changes.test.js");
        BrowserScripts.assertPass(secure, "sign-in.test.js");
        if (HAS_ALL_PAGES) {
            for (String topic : List.of("orders", "hostile")) {
                admin.runs("security grant Role:" + topic + " read " + topic);
                admin.runs("security role add " + topic + " Group:/" + topic);
            }
            BrowserScripts.assertPass(
                    secure.with("ISSUER", issuer).with("ISSUER_KEY", issuerKey.toJSONString()), "sign-on.test.js");
        }

        String audit = Files.readString(directory.resolve("audit-1"));
        assertThat(audit.lines().filter(line -> line.contains("\"request\":\"/api/delete-topic\"")))
                .singleElement()
                .asString()
                .contains("\"user\":\"boss\"", "made", "done");
        assertThat(audit).doesNotContain("hush");
    }

    private static void fill(Lograft cluster) {
        Admin admin = cluster.admin();
        IntStream.range(0, 55)
                .forEach(i -> admin.createTopic(NewTopic.of("spare-" + i).withReplication(1)));
        admin.createTopic(NewTopic.of("orders").withPartitions(2).withConfig("retention.ms", "-1"));
        admin.createTopic(NewTopic.of("hostile"));
        Producer producer = cluster.producer();
        long noon = Instant.parse("2020-01-01T12:00:00Z").toEpochMilli();
        for (int i = 0; i < 300; i++) {
            producer.send(ProducerRecord.of("orders", "customer-" + i, "{\"order\":" + i + ",\"city\":\"Zürich\"}")
                    .withPartition(i % 2)
                    .withTimestamp(noon + i * 60_000L)
                    .withHeader("shop", ("s" + i % 100).getBytes(StandardCharsets.UTF_8)));
        }
        producer.send(ProducerRecord.of("hostile", MARKUP, MARKUP).withHeader(MARKUP, null));
        producer.send(ProducerRecord.of("hostile", new byte[] {(byte) 0xff, 0, (byte) 0xfe}));
        producer.send(ProducerRecord.of("hostile", "turn" + (char) 0x202e + "around" + (char) 0x1b));
        producer.send(ProducerRecord.of("hostile", "→".repeat(300_000)));
        producer.send(ProducerRecord.of("hostile", new byte[0], null));
        writeFormats(admin, producer);
        producer.flush();
        admin.groups().alter("billing", Map.of(new TopicPartition("orders", 0), 100L));
        admin.groups()
                .alter(
                        MARKUP + " &?#%",
                        Map.of(new TopicPartition("hostile", 0), 0L, new TopicPartition("orders", 1), 150L));
    }

    private static void writeFormats(Admin admin, Producer producer) {
        admin.createTopic(NewTopic.of("formats"));
        String ofConnect =
                "{\"schema\":{\"type\":\"struct\"},\"payload\":{\"id\":9007199254740993,\"city\":\"Zürich\"}}";
        ProducerRecord record = ProducerRecord.of(
                "formats", ByteBuffer.allocate(8).putLong(42).array(), ofConnect.getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < 4; i++) {
            record = record.withHeader(
                    "attempt-" + i, ByteBuffer.allocate(4).putInt(i).array());
        }
        producer.send(record);
        // Avro in the registry's format: the string "Bern" under the schemas 7 and 8.
        producer.send(ProducerRecord.of("formats", HexFormat.of().parseHex("0000000007084265726e")));
        producer.send(ProducerRecord.of("formats", HexFormat.of().parseHex("0000000008084265726e")));
    }

    /** It stays open until the cluster's client is closed. */
    private static void beginTransaction(Lograft cluster, String id, String topic) {
        TransactionalProducer producer =
                cluster.transactionalProducer(id, Duration.ofMinutes(30), ProducerOptions.defaults());
        producer.begin();
        producer.send(ProducerRecord.of(topic, "held back")).join();
    }

    private static void beginSlowMove(Lograft cluster) {
        cluster.admin().createTopic(NewTopic.of("big").withReplication(1));
        Producer producer = cluster.producer();
        IntStream.range(0, 12)
                .forEach(i -> producer.send(ProducerRecord.of("big", new byte[500_000]))
                        .join());
        cluster.admin()
                .reassignPartitions(
                        Map.of(new TopicPartition("big", 0), List.of(1, 2)),
                        ReassignmentOptions.unlimited().withThrottle(1_000));
    }
}
