package io.lograft.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.kafka.KafkaTools;
import io.lograft.client.ProducerRecord;
import io.lograft.client.tls.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Kafka's commands of {@code bin/}, with the files that users of Kafka have. */
abstract class KafkaCommandCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();
    private String bootstrap = cluster.brokers.kafkaAddress(1);
    private Path settings = cluster.files.root().resolve("client.properties");
    private String printed;

    @Test
    void keyStoresAndPemFilesAreTaken() throws Exception {
        Path root = cluster.files.root();
        Path pem = Files.writeString(
                cluster.root.resolve("admin.pem"),
                Files.readString(root.resolve("admin.key")) + Files.readString(root.resolve("admin.crt")));
        for (String stores : List.of(
                store("JKS"),
                store("PKCS12") + "ssl.endpoint.identification.algorithm=\n",
                trust() + "ssl.keystore.type=PEM\nssl.keystore.location=" + pem + "\n")) {
            use("security.protocol=SSL\n" + stores);
            runs("topics --list");
            assertThat(runs("cluster cluster-id")).startsWith("Cluster ID: ");
        }
        use("security.protocol=SSL\n" + store("JKS") + "ssl.keystore.password=wrong\n");
        assertThat(run("topics --list")).isOne();
        assertThat(printed)
                .startsWith("error: INVALID_CONFIG: ")
                .contains("admin.JKS")
                .hasLineCount(1);
    }

    @Test
    void aUserIsCreatedAndAllowedToWriteAndRead() throws Exception {
        assertThat(runs("configs --alter --user tool --add-config SCRAM-SHA-512=[iterations=8192,password=a,b]"))
                .isEqualTo("Completed updating config for user tool.\n");
        runs("configs --alter --entity-type users --entity-name tool --add-config producer_byte_rate=1000000");
        assertThat(runs("configs --describe --user tool")).isEqualTo("""
            Quota configs for user-principal 'tool' are producer_byte_rate=1000000.0
            SCRAM credential configs for user-principal 'tool' are SCRAM-SHA-512=iterations=8192
            """);
        runs("acls --add --allow-principal User:tool --producer --consumer --topic tool --group tool");
        cluster.settle();
        assertThat(runs("acls --list --group tool")).isEqualTo("""
            Current ACLs for resource `ResourcePattern(resourceType=GROUP, name=tool, patternType=LITERAL)`:
            \t(principal=User:tool, host=*, operation=READ, permissionType=ALLOW)

            """);
        Path admin = settings;
        use(
                trust() + "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\ngroup.id=tool\nsasl.jaas.config="
                        + "org.apache.kafka.common.security.scram.ScramLoginModule required \\\n  username='tool' password=\"a,b\";");
        InputStream realInput = System.in;
        try {
            System.setIn(new ByteArrayInputStream("one\n".getBytes(UTF_8)));
            runs("console-producer --topic tool");
        } finally {
            System.setIn(realInput);
        }
        assertThat(runs("console-consumer --topic tool --from-beginning --max-messages 1 --property print.epoch=true"))
                .startsWith("Epoch:0\tone\n");
        assertThat(runs("get-offsets --topic-partitions tool:0-1 --time 1600000000000"))
                .isEqualTo("tool:0:0\n");
        assertThat(runs("get-offsets --topic tool --time -3")).isEqualTo("tool:0:0\n");
        assertThat(run("acls --list")).isOne();
        assertThat(printed).startsWith("error: CLUSTER_AUTHORIZATION_FAILED: ");

        settings = admin;
        assertThat(runs("consumer-groups --delete-offsets --group tool --topic tool"))
                .containsPattern("tool +0 +Successful");
        assertThat(cluster.admin().admin().groups().committed("tool")).isEmpty();
        runs("acls --remove --force --group tool");
        cluster.settle();
        assertThat(runs("acls --list --principal User:tool")).contains("TOPIC").doesNotContain("GROUP");
    }

    @Test
    void settingsAndBrokersAreShownAtTheGrpcPortToo() {
        bootstrap = cluster.brokers.address(1);
        runs("topics --create --topic placed --replica-assignment 2:1 --config message.timestamp.type=LogAppendTime");
        cluster.settle();
        runs("topics --alter --topic placed --partitions 2 --replica-assignment 2:1,1:2");
        cluster.settle();
        assertThat(runs("topics --describe --topic placed")).containsSubsequence("Replicas: 2,1", "Replicas: 1,2");
        assertThat(runs("configs --describe --topic placed"))
                .contains("  message.timestamp.type=LogAppendTime sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:")
                .doesNotContain("flush.mode");
        assertThat(runs("configs --describe --topic placed --all"))
                .startsWith("All configs")
                .contains("segment.ms=");
        cluster.admin().producer().send(ProducerRecord.of("placed", "x")).join();
        assertThat(
                        runs(
                                "console-consumer --topic placed --from-beginning --max-messages 1 --property print.timestamp=true"))
                .startsWith("LogAppendTime:");

        runs("configs --alter --entity-type brokers --entity-default --add-config log.retention.bytes=99000000000");
        cluster.settle();
        assertThat(runs("configs --describe --entity-type brokers"))
                .containsSubsequence("for broker 2 are:", "in the cluster are:", "  log.retention.bytes=99000000000 ");
        runs("configs --alter --broker-defaults --delete-config log.retention.bytes");
        assertThat(runs("cluster list-endpoints")).hasLineCount(3);
        assertThat(runs("metadata-quorum describe --status")).containsPattern("\nLeaderId: +[0-9]\n");
        assertThat(runs("metadata-quorum describe --replication")).containsOnlyOnce("\tLeader");
        assertThat(runs("broker-api-versions"))
                .containsSubsequence("(id: 1 ", "Produce(0): ", "(id: 2 ", "Produce(0): ");
    }

    private String trust() {
        return "ssl.truststore.type=PEM\nssl.truststore.location="
                + cluster.files.root().resolve("ca.crt") + "\n";
    }

    /** One store with the authority and the administrator's key. */
    private String store(String type) throws IOException, GeneralSecurityException {
        TlsFiles.Content content = new TlsFiles(cluster.files.root(), any -> {}).content();
        TlsFiles.Own own = content.own().orElseThrow();
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setCertificateEntry("ca", content.authorities().certificates().getFirst());
        store.setKeyEntry(
                "admin", own.key(), "changeit".toCharArray(), own.chain().toArray(Certificate[]::new));
        Path file = cluster.root.resolve("admin." + type);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "changeit".toCharArray());
        }
        String lines = "ssl.X.type=" + type + "\nssl.X.location=" + file + "\nssl.X.password=changeit\n";
        return lines.replace("ssl.X", "ssl.keystore") + lines.replace("ssl.X", "ssl.truststore");
    }

    private void use(String text) throws IOException {
        settings = Files.writeString(Files.createTempFile(cluster.root, "client", ".conf"), text.replace("\n", "\r\n"));
    }

    private String runs(String line) {
        assertThat(run(line)).as(() -> line + ": " + printed).isZero();
        return printed;
    }

    private int run(String line) {
        List<String> words = new ArrayList<>(List.of(("kafka-" + line).split(" ", -1)));
        words.addAll(List.of("--bootstrap-server", bootstrap, "--command-config", settings.toString()));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int status =
                KafkaTools.run(words, Map.of(), CommandOutputStream.to(bytes), new PrintStream(bytes, true, UTF_8));
        printed = bytes.toString(UTF_8);
        return status;
    }
}
