package io.lograft.it.security;

import java.util.List;
import io.lograft.cli.security.HolderFiles;
import java.nio.file.Path;
import java.nio.file.Files;
import io.lograft.it.Operator;
import java.security.KeyStore;
import java.util.Map;
import java.util.stream.Stream;
import io.lograft.client.tls.TlsFiles;
import java.io.File;
import java.security.cert.X509Certificate;
import java.io.OutputStream;
import io.lograft.it.Shell;
import io.lograft.it.kafka.ExampleClients;
import java.time.Duration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.extension.RegisterExtension;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Clients that others have written sign in with the files of {@code lograft security}, and write their names. */
abstract class OtherClientCases {
    private static final String MODULES = "org.apache.kafka.common.security.";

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
            assertThatThrownBy(() -> OneRecordMain.write(settings, "java", "wrong")).hasMessageContaining("the user's name or the password is wrong");
        }
        settings.putAll(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", login.replace("scram.Scram", "plain.Plain")));
        OneRecordMain.write(settings, "java", "plain");
        settings.put("security.protocol", "SASL_PLAINTEXT");
        assertThatThrownBy(() -> OneRecordMain.write(settings, "java", "unencrypted")).hasMessageContaining("not enabled");
        String token = Files.writeString(cluster.root.resolve("token"), cluster.token("java", Duration.ofHours(1))).toUri().toURL().toString();
        System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", token);
        settings.putAll(Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url", token,
                "sasl.jaas.config", MODULES + "oauthbearer.OAuthBearerLoginModule required;",
                "sasl.oauthbearer.jwt.validator.class", MODULES + "oauthbearer.ClientJwtValidator",
                "sasl.login.callback.handler.class", MODULES + "oauthbearer.OAuthBearerLoginCallbackHandler"));
        OneRecordMain.write(settings, "java", "token");

        assertThat(written("java")).containsExactly("certificate", "256", "512", "plain", "token");
    }

    /** 2.1.1 reads no PEM, and its SASL does not run on today's JDK. */
    @Test
    void olderAndNewerJavaClients() throws Exception {
        assumeTrue(ExampleClients.isBuilt("java"));
        Path byPassword = cluster.userWithTopic("versions").resolve(HolderFiles.KAFKA_SETTINGS);
        for (String version : List.of("2.1.1", "3.9.2", "4.4.0")) {
            Path settings = version.equals("2.1.1") ? withKeyStore(cluster.certified("versions")) : byPassword;
            String classes = Shell.ROOT.resolve("it-tests/target/test-classes") + File.pathSeparator + ExampleClients.clientOf(version);
            run(Stream.concat(Stream.of(ExampleClients.java(classes, OneRecordMain.class.getName())), Stream.of(settings.toString(), kafka, "versions", version)).toArray(String[]::new));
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
        assumeTrue(ExampleClients.isBuilt("kcat"));
        Shell.inRoot().run("meow\n", Operator.WAIT, "kcat", "-F", cluster.userWithTopic("kcat") + "/kcat.conf", "-b", kafka, "-P", "-t", "kcat").orFail();
        assertThat(run("kcat", "-F", cluster.certified("kcat") + "/kcat.conf", "-b", kafka, "-G", "kcat", "-o", "beginning", "-c", "1", "kcat")).isEqualTo("meow\n");
    }

    @Test
    void pythonByKafkasProtocolAndGrpc() throws Exception {
        assumeTrue(isBuilt("python"));
        String python = run("clients-examples/python-with", "confluent_kafka", "kafka", "grpc").strip();
        assertThat(signIn("python", python, "sign_in.py")).containsExactly("kafka-python PLAIN", "kafka-python SCRAM-SHA-512", "confluent-kafka", "grpcio Basic", "grpcio Bearer");
    }

    @Test
    void nodeByKafkasProtocolAndGrpc() throws Exception {
        assumeTrue(isBuilt("node"));
        assertThat(signIn("node", "node", "sign-in.mjs")).containsExactly("kafkajs plain", "kafkajs scram-sha-256", "kafkajs oauthbearer", "grpc-js");
    }

    /** False where the machine lacks the language. */
    private static boolean isBuilt(String language) throws Exception {
        Shell.Result built = Shell.inRoot().run(Operator.WAIT, "clients-examples/build", language);
        assertThat(built.status()).as(built.err()).isIn(0, 3);
        return built.status() == 0 && ExampleClients.isBuilt(language);
    }

    private List<String> signIn(String user, String interpreter, String script) throws Exception {
        run(interpreter, "it-tests/src/test/sign-in/" + script, "localhost:" + cluster.brokers.grpcPort(1), kafka, cluster.userWithTopic(user).toString(), cluster.token(user, Duration.ofHours(1)));
        return written(user);
    }

    private List<String> written(String topic) {
        return cluster.operator.runs("consume " + topic + " --from-beginning --until-end").lines().toList();
    }

    private static String run(String... command) throws Exception {
        return Shell.inRoot().with("PYTHONPATH", "clients-examples/target/python").run(Operator.WAIT, command).orFail();
    }
}
