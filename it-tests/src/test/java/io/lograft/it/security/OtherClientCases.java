package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.kafka.ExampleClients;
import java.io.File;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Clients that others have written sign in with the files of {@code lograft security}, and write their names. */
abstract class OtherClientCases {

    private final SecureCluster cluster = SecureClusterTest.cluster();
    private final String kafka = cluster.brokers.kafkaAddress(1);

    @Test
    void kafkasJavaClientByEveryMechanism() throws Exception {
        Map<String, Object> settings = cluster.kafkaSettings(cluster.userWithTopic("java"));
        OneRecordMain.write(cluster.kafkaSettings(cluster.certified("java")), "java", "certificate");
        OneRecordMain.write(settings, "java", "256");
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        OneRecordMain.write(settings, "java", "512");
        String login = settings.get("sasl.jaas.config").toString();
        for (String wrong : List.of(login.replace("sorts", "other"), login.replace("java", "unknown"))) {
            settings.put("sasl.jaas.config", wrong);
            assertThatThrownBy(() -> OneRecordMain.write(settings, "java", "wrong"))
                    .hasMessageContaining("the user's name or the password is wrong");
        }
        settings.putAll(
                Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", login.replace("scram.Scram", "plain.Plain")));
        OneRecordMain.write(settings, "java", "plain");
        settings.put("security.protocol", "SASL_PLAINTEXT");
        assertThatThrownBy(() -> OneRecordMain.write(settings, "java", "unencrypted"))
                .hasMessageContaining("not enabled in the server, enabled mechanisms are []");
        try (KafkaWire wire = new KafkaWire(cluster.brokers.grpcPort(1) + 3, cluster.stranger())) {
            SaslHandshakeResponseData offer =
                    (SaslHandshakeResponseData) wire.ask(ApiKeys.SASL_HANDSHAKE, (short) 1, Map.of("*", "GSSAPI"))
                            .orElseThrow();
            assertThat(offer.mechanisms()).containsExactly("OAUTHBEARER", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
        }

        assertThat(written("java")).containsExactly("certificate", "256", "512", "plain");
    }

    @Test
    void kafkasJavaClientRenewsItsTokenOnTheSameConnection() throws Exception {
        Map<String, Object> settings = KafkaTokenSource.settings(
                cluster.brokers,
                cluster.userWithTopic("bearer"),
                () -> cluster.token("bearer", Duration.ofSeconds(10)));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Metric renewals = producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("successful-reauthentication-total"))
                    .findFirst()
                    .orElseThrow();
            List<Future<?>> sent = new ArrayList<>();
            Eventually.holds(Operator.WAIT, "a connection has signed in again", () -> {
                sent.add(producer.send(new ProducerRecord<>("bearer", "x")));
                return (double) renewals.metricValue() > 0;
            });
            assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(Operator.WAIT));
        }
    }

    /** 2.1.1 reads no PEM, and its SASL does not run on today's JDK. */
    @Test
    void olderAndNewerJavaClients() throws Exception {
        ExampleClients.buildOrSkip("java");
        Path byPassword = cluster.userWithTopic("versions").resolve(CredentialFiles.KAFKA_SETTINGS);
        for (String version : List.of("2.1.1", "3.9.2", "4.4.0")) {
            Path settings = version.equals("2.1.1") ? withKeyStore(cluster.certified("versions")) : byPassword;
            String classes = Shell.ROOT.resolve("it-tests/target/test-classes")
                    + File.pathSeparator
                    + ExampleClients.clientOf(version);
            run(Stream.concat(
                            Stream.of(ExampleClients.java(classes, OneRecordMain.class.getName())),
                            Stream.of(settings.toString(), kafka, "versions", version))
                    .toArray(String[]::new));
        }
        assertThat(written("versions")).containsExactly("2.1.1", "3.9.2", "4.4.0");
    }

    private static Path withKeyStore(Path holder) throws Exception {
        TlsFiles.Content content = new TlsFiles(holder, any -> {}).content();
        TlsFiles.Own own = content.own().orElseThrow();
        KeyStore store = KafkaWire.store(content);
        store.setKeyEntry("own", own.key(), "secret".toCharArray(), own.chain().toArray(X509Certificate[]::new));
        try (OutputStream out = Files.newOutputStream(holder.resolve("store.p12"))) {
            store.store(out, "secret".toCharArray());
        }
        return Files.writeString(holder.resolve("old.properties"), """
                security.protocol=SSL
                ssl.keystore.location=%1$s/store.p12
                ssl.keystore.password=secret
                ssl.truststore.location=%1$s/store.p12
                ssl.truststore.password=secret
                """.formatted(holder));
    }

    @Test
    void kcatWritesByPasswordAndReadsByCertificate() throws Exception {
        ExampleClients.buildOrSkip("kcat");
        Shell.inRoot()
                .run(
                        "meow\n",
                        Operator.WAIT,
                        "kcat",
                        "-F",
                        cluster.userWithTopic("kcat") + "/kcat.conf",
                        "-b",
                        kafka,
                        "-P",
                        "-t",
                        "kcat")
                .orFail();
        assertThat(run(
                        "kcat",
                        "-F",
                        cluster.certified("kcat") + "/kcat.conf",
                        "-b",
                        kafka,
                        "-G",
                        "kcat",
                        "-o",
                        "beginning",
                        "-c",
                        "1",
                        "kcat"))
                .isEqualTo("meow\n");
    }

    @Test
    void pythonByKafkasProtocolAndGrpc() throws Exception {
        buildOrSkip("python");
        String python =
                run("examples/python-with", "confluent_kafka", "kafka", "grpc").strip();
        assertThat(signIn("python", python, "sign_in.py"))
                .containsExactly(
                        "kafka-python PLAIN",
                        "kafka-python SCRAM-SHA-512",
                        "confluent-kafka",
                        "grpcio Basic",
                        "grpcio Bearer");
    }

    @Test
    void nodeByKafkasProtocolAndGrpc() throws Exception {
        buildOrSkip("node");
        assertThat(signIn("node", "node", "sign-in.mjs"))
                .containsExactly("kafkajs plain", "kafkajs scram-sha-256", "kafkajs oauthbearer", "grpc-js");
    }

    private static void buildOrSkip(String language) throws Exception {
        Shell.Result built = Shell.inRoot().run(Operator.WAIT, "examples/build", language);
        MissingProgram.in(built, "the gRPC clients for " + language).ifPresent(MissingProgram::skipTest);
        ExampleClients.buildOrSkip(language);
    }

    private List<String> signIn(String user, String interpreter, String script) throws Exception {
        run(
                interpreter,
                "it-tests/src/test/sign-in/" + script,
                "localhost:" + cluster.brokers.grpcPort(1),
                kafka,
                cluster.userWithTopic(user).toString(),
                cluster.token(user, Duration.ofHours(1)));
        return written(user);
    }

    private List<String> written(String topic) {
        return cluster.operator
                .runs("consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private static String run(String... command) throws Exception {
        return Shell.inRoot()
                .with("PYTHONPATH", "examples/target/python")
                .run(Operator.WAIT, command)
                .orFail();
    }
}
