package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of all kinds sign in to two brokers by SCRAM without TLS, and by Kerberos. Each test has users of its own. */
@Tag("security")
@Tag("kerberos")
class SaslSignInTest {
    private static KerberosCluster cluster;

    static KerberosCluster cluster() {
        return cluster;
    }

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new KerberosCluster(root, 2);
        cluster.kdc.serveThisJvm();
        cluster.start();
    }

    @AfterAll
    static void noSecretWasLogged() {
        try (KerberosCluster ending = cluster) {
            assertThat(ending.brokers.said(1)).doesNotContain(KerberosCluster.PASSWORD, " ERROR ");
        }
    }

    @Nested
    class Tickets extends TicketCases {}

    @Test
    void kafkasJavaClient() throws Exception {
        cluster.userWithTopic("java");
        Map<String, Object> byTicket = cluster.byTicket("team/JAVA");

        OneRecordMain.write(cluster.byPassword("java", "SCRAM-SHA-256"), "java", "scram");
        OneRecordMain.write(byTicket, "java", "ticket");
        OneRecordMain.write(cluster.overTls(byTicket), "java", "ticket over TLS");

        assertThat(cluster.written("java")).containsExactlyInAnyOrder("scram", "ticket", "ticket over TLS");
        cluster.awaitAudit("\"login\",\"user\":\"java\",\"proof\":\"password\".*\"tls\":\"false\"");
        cluster.awaitAudit(
                "\"login\",\"user\":\"java\",\"proof\":\"ticket\".*\"principal\":\"team/JAVA@LOGRAFT.TEST\"");
    }

    @Test
    @Tag("long")
    void kcat() throws Exception {
        cluster.userWithTopic("kcat");
        String byPassword =
                "sasl.mechanisms=SCRAM-SHA-512\nsasl.username=kcat\nsasl.password=" + KerberosCluster.PASSWORD;
        String byTicket = "sasl.kerberos.principal=kcat\nsasl.kerberos.keytab=" + cluster.kdc.keytab("kcat");

        kcat(byPassword, "scram\n", "-P", "-t", "kcat");
        kcat(byTicket, "ticket\n", "-P", "-t", "kcat");

        assertThat(kcat(byTicket, "", "-G", "kcat", "-o", "beginning", "-c", "2", "kcat")
                        .lines())
                .containsExactlyInAnyOrder("scram", "ticket");
    }

    private static String kcat(String login, String input, String... arguments) throws Exception {
        Path file = Files.writeString(cluster.root.resolve("kcat.conf"), "security.protocol=SASL_PLAINTEXT\n" + login);
        Stream<String> start = Stream.of("kcat", "-F", file.toString(), "-b", cluster.inside());
        return cluster.kdc
                .shell()
                .run(
                        input,
                        Operator.WAIT,
                        Stream.concat(start, Stream.of(arguments)).toArray(String[]::new))
                .orFail();
    }

    @Test
    @Tag("long")
    void python() throws Exception {
        cluster.userWithTopic("python");
        Shell shell = cluster.kdc.shell();
        String python = shell.run(Operator.WAIT, "examples/python-with", "confluent_kafka", "kafka", "gssapi")
                .orFail()
                .strip();
        shell.run(Operator.WAIT, "kinit", "-kt", cluster.kdc.keytab("python").toString(), "python")
                .orFail();

        String script = "it-tests/src/test/sign-in/without_tls.py";
        shell.run(Operator.WAIT, python, script, cluster.inside(), "python", KerberosCluster.PASSWORD)
                .orFail();

        assertThat(cluster.written("python"))
                .containsExactlyInAnyOrder(
                        "kafka-python SCRAM-SHA-256",
                        "kafka-python GSSAPI",
                        "confluent-kafka SCRAM-SHA-256",
                        "confluent-kafka GSSAPI");
    }

    /** The topic has a partition on each broker, so some calls are relayed. */
    @Test
    @Tag("long")
    void kafkasCommands() throws Exception {
        cluster.userWithTopic("tools");
        Map<String, Object> byTicket = cluster.byTicket("tools");
        List<String> lines =
                IntStream.range(0, 20).mapToObj(key -> key + "\tline").toList();

        tool(byTicket, String.join("\n", lines), "kafka-console-producer.sh --topic tools --property parse.key=true")
                .orFail();
        String read = tool(
                        cluster.overTls(byTicket),
                        "",
                        "kafka-console-consumer.sh --topic tools --group tools --from-beginning --max-messages 20"
                                + " --property print.key=true")
                .orFail();
        Shell.Result denied =
                tool(cluster.byPassword("tools", "SCRAM-SHA-512"), "", "kafka-topics.sh --create --topic others");

        assertThat(read.lines()).containsExactlyInAnyOrderElementsOf(lines);
        assertThat(denied.err()).contains("User:tools from 127.0.0.1 may not create topic:others");
    }

    private static Shell.Result tool(Map<String, Object> settings, String input, String line) throws Exception {
        String whole = "bin/" + line + " --bootstrap-server " + cluster.inside() + " --command-config "
                + cluster.file(settings);
        return cluster.kdc.shell().run(input, Operator.WAIT, whole.split(" ", -1));
    }

    @Test
    void otherListenersAndPlainStillNeedTls() throws Exception {
        cluster.userWithTopic("strict");
        Map<String, Object> outside = new HashMap<>(cluster.byPassword("strict", "SCRAM-SHA-256"));
        outside.put("bootstrap.servers", cluster.outside());
        Map<String, Object> plain = cluster.byPassword("strict", "PLAIN");

        for (Map<String, Object> settings : List.of(outside, plain)) {
            assertThatThrownBy(() -> OneRecordMain.write(settings, "strict", "refused"))
                    .hasMessageContaining("not enabled");
            OneRecordMain.write(cluster.overTls(settings), "strict", "over TLS");
        }

        assertThat(cluster.written("strict")).containsExactly("over TLS", "over TLS");
        cluster.awaitWarning("sasl.plaintext.listeners does not name this listener");
        cluster.awaitWarning("PLAIN is not served without TLS, as sasl.plaintext.mechanisms does not name it");
        cluster.awaitWarning("Kafka clients may sign in without TLS at");
    }

    @Test
    void aSuperUserNeedsTls() throws Exception {
        cluster.operator.runs("topic create root -r 1");
        cluster.setPassword("admin");
        Map<String, Object> admin = cluster.byPassword("admin", "SCRAM-SHA-256");

        assertThatThrownBy(() -> OneRecordMain.write(admin, "root", "refused")).hasMessageContaining("needs TLS");
        OneRecordMain.write(cluster.overTls(admin), "root", "over TLS");
    }

    @Test
    void rightsAndQuotasApplyAndTheClientIsListed() throws Exception {
        cluster.userWithTopic("listed");
        cluster.operator.runs("security quota set --user listed producer_byte_rate=1000");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                cluster.byPassword("listed", "SCRAM-SHA-512"), new StringSerializer(), new StringSerializer())) {
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>("others", "x")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            for (int partition : List.of(0, 1, 0, 1)) {
                producer.send(new ProducerRecord<>("listed", partition, null, "x".repeat(2_000)))
                        .get();
            }

            cluster.operator.sees("security status", "WITHOUT TLS(?s).*listed@127.0.0.1");
            cluster.operator.sees(
                    "security status -o json", "\"user\":\"listed\",\"host\":\"127.0.0.1\",\"connections\":[1-9]");
            awaitMetric("lograft_sasl_plaintext_connections\\{user=\"listed\"} [1-9].*");
            awaitMetric("lograft_throttled\\w* (?!0\\.0$).*");
        }
        awaitMetric("lograft_sasl_plaintext_connections\\{user=\"listed\"} 0.*");
    }

    private static void awaitMetric(String line) {
        String curl = "curl -sS --noproxy '*' --cacert ca.crt --cert admin.crt --key admin.key https://"
                + cluster.brokers.httpAddress(1) + "/metrics";
        Eventually.holds(
                Operator.WAIT,
                "a metric is " + line,
                () -> Shell.inRoot()
                        .in(cluster.security)
                        .run(Operator.WAIT, "sh", "-c", curl)
                        .orFail()
                        .lines()
                        .anyMatch(found -> found.matches(line)));
    }
}
