package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.Bind;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * Kafka's Java client signs in to a container of the image, by SCRAM without TLS and by Kerberos. The container has its
 * keytab, but no {@code krb5.conf} and no way to the KDC.
 */
@Tag("packaging")
@Tag("docker")
@Tag("kerberos")
@Tag("long")
class ContainerSignInTest {
    private static final String SECURITY = """
            LOGRAFT_SECURITY_DIR=/etc/lograft/security
            LOGRAFT_SASL_KERBEROS_KEYTAB=/etc/lograft/kafka.keytab
            """;

    private static DockerImageName image;
    private static Kdc kdc;
    private static Path mounted;
    private static String ticketEntry;

    @BeforeAll
    static void prepare(@TempDir Path directory) throws Exception {
        image = TestImages.broker();
        kdc = new Kdc(directory);
        kdc.serveThisJvm();
        ticketEntry = kdc.jaasEntry("bob");
        mounted = Files.createDirectory(directory.resolve("mounted"));
        Files.copy(kdc.keytab("kafka/localhost"), mounted.resolve("kafka.keytab"));
        Files.writeString(mounted.resolve("compose.yaml"), """
                services:
                  kafka:
                    environment:
                      - KAFKA_CLIENT_USERS=alice
                      - KAFKA_CLIENT_PASSWORDS=pa$$word
                """);
        Shell.asBuilt()
                .in(mounted)
                .run(Operator.WAIT, "sh", "-c", "\"$0/bin/lograft\" security init && chmod -R a+rX .", "" + Shell.ROOT)
                .orFail();
    }

    @AfterAll
    static void stopKdc() {
        if (kdc != null) {
            kdc.close();
        }
    }

    @Test
    void withLograftsVariables() throws Exception {
        signsInBothWays("""
                LOGRAFT_ADVERTISED_LISTENERS=kafka://%s
                LOGRAFT_SASL_PLAINTEXT_LISTENERS=9092
                LOGRAFT_SASL_TLS_MECHANISMS=SCRAM-SHA-512
                """);
    }

    @Test
    void withTheVariablesOfAKafkaBroker() throws Exception {
        signsInBothWays("""
                KAFKA_CFG_NODE_ID=1
                KAFKA_CFG_LISTENERS=CLIENT://:9092,CONTROLLER://:9093
                KAFKA_CFG_ADVERTISED_LISTENERS=CLIENT://%s
                KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
                KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=1@localhost:9093
                KAFKA_CFG_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512,GSSAPI
                KAFKA_CFG_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                """);
    }

    /** The variables have {@code %s} for the address that clients are told. */
    private static void signsInBothWays(String variables) throws Exception {
        int port = FreePorts.one();
        String address = "localhost:" + port;
        try (GenericContainer<?> broker = new GenericContainer<>(image)) {
            (SECURITY + variables.replace("%s", address))
                    .lines()
                    .map(line -> line.split("=", 2))
                    .forEach(variable -> broker.addEnv(variable[0], variable[1]));
            broker.setPortBindings(List.of("127.0.0.1:" + port + ":9092"));
            // For a mount that it knows of, Testcontainers would pull an image to check that mounts work.
            broker.withCreateContainerCmdModifier(
                            command -> command.getHostConfig().withBinds(Bind.parse(mounted + ":/etc/lograft:ro")))
                    .waitingFor(Wait.forHealthcheck().withStartupTimeout(Operator.WAIT))
                    .start();
            asAdmin(broker, """
                    lograft security user import /etc/lograft/compose.yaml
                    lograft security grant '*' write topic:orders
                    lograft topic create orders -p 1 -r 1
                    """);

            OneRecordMain.write(byPassword(address, "SCRAM-SHA-512"), "orders", "scram");
            OneRecordMain.write(KerberosCluster.withoutTls(address, "GSSAPI", ticketEntry), "orders", "ticket");

            Map<String, Object> plain = byPassword(address, "PLAIN");
            for (var refused : List.of(plain, KerberosCluster.overTls(plain, mounted.resolve("security")))) {
                assertThatThrownBy(() -> OneRecordMain.write(refused, "orders", "refused"))
                        .hasMessageContaining("not enabled");
            }
            assertThat(asAdmin(broker, "lograft consume orders --from-beginning --until-end; lograft security status"))
                    .startsWith("scram\nticket\n")
                    .contains("alice@", "bob@");
        }
    }

    private static Map<String, Object> byPassword(String address, String mechanism) {
        return KerberosCluster.withoutTls(
                address, mechanism, KerberosCluster.passwordEntry("alice", mechanism, "pa$word"));
    }

    private static String asAdmin(GenericContainer<?> broker, String script) throws Exception {
        Container.ExecResult result =
                broker.execInContainer("env", "LOGRAFT_SECURITY=/etc/lograft/security", "sh", "-ec", script);
        assertThat(result.getExitCode()).as(result.getStderr()).isZero();
        return result.getStdout();
    }
}
