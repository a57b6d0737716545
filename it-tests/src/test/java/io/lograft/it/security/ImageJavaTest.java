package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandlers;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.testing.FreePorts;
import io.lograft.testing.LoadBalancedServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image's Java has only some modules, and a missing one shows only when its class is first needed. So each feature
 * is used once on it: by a secure broker with S3, by an open one with a directory that mirrors it, and by commands.
 */
@Tag("packaging")
class ImageJavaTest {
    private static final Duration COMMAND_MAX = Duration.ofMinutes(4);

    /** A registry's answers for the schemas 1 to 3. */
    private static final List<String> SCHEMAS = List.of("""
            {"schema": "{'type': 'record', 'name': 'A', 'fields': [{'name': 'avro', 'type': 'string'}]}"}
            """, """
            {"schemaType": "PROTOBUF", "schema": "syntax = 'proto3'; message P { string proto = 1; }"}
            """, """
            {"schemaType": "JSON", "schema": "{'type': 'object'}"}
            """);

    /** A record for each of them, whose only field is "hi". */
    private static final List<String> RECORDS =
            List.of("0000000001046869", "0000000002000a026869", "00000000037b226a736f6e223a226869227d");

    private static Path java;

    @RegisterExtension
    final S3Server s3 = new S3Server(S3Program.S3PROXY);

    @RegisterExtension
    final ClusterProcesses copy = new ClusterProcesses(1);

    @TempDir
    Path directory;

    private Shell shell;

    @BeforeAll
    static void makeJava(@TempDir Path parent) throws Exception {
        java = parent.resolve("java");
        Shell.inRoot()
                .run(COMMAND_MAX, "docker/java-runtime.sh", System.getProperty("java.home"), java.toString())
                .orFail();
    }

    @Test
    void hasTheModulesThatOurJarsAndKafkasClientReferTo() throws Exception {
        String jdeps = "cd cli/target/dist/lib && \"$0/bin/jdeps\" --multi-release 25 --ignore-missing-deps"
                + " --print-module-deps lograft-*.jar *kafka-clients*.jar ../../../../options/tables/worker/target/dist/lograft-*.jar";
        String needed = Shell.inRoot()
                .run(COMMAND_MAX, "sh", "-c", jdeps, System.getProperty("java.home"))
                .orFail();
        String present = Shell.inRoot()
                .run(COMMAND_MAX, java + "/bin/java", "--list-modules")
                .orFail();

        assertThat(present.lines().map(line -> line.replaceFirst("@.*", "")))
                .contains(needed.strip().split(",", -1));
    }

    /** Monitoring tools add agents by {@code JAVA_TOOL_OPTIONS}, and Kerberos finds a KDC by its record in DNS. */
    @Test
    @Tag("long")
    void startsWithAnAgentAndWithJmxAndHasTheProviderForDns() throws Exception {
        Files.writeString(directory.resolve("Probe.java"), """
                import java.rmi.registry.LocateRegistry;
                import javax.management.remote.rmi.*;

                public class Probe {
                    public static void premain(String options) {
                        System.out.println("the agent runs");
                    }

                    public static void main(String[] args) throws Exception {
                        var registry = LocateRegistry.getRegistry("127.0.0.1", Integer.parseInt(args[0]));
                        try (var jmx = new RMIConnector((RMIServer) registry.lookup("jmxrmi"), null)) {
                            jmx.connect();
                            System.out.println("JMX has " + jmx.getMBeanServerConnection().getMBeanCount() + " beans");
                        }
                        System.out.println(javax.naming.spi.NamingManager.getURLContext("dns", null));
                    }
                }
                """);
        Files.writeString(directory.resolve("manifest"), "Premain-Class: Probe\n");
        String jdk = System.getProperty("java.home");
        shell = Shell.inRoot().in(directory);
        run(jdk + "/bin/javac Probe.java && " + jdk + "/bin/jar -cfm agent.jar manifest Probe.class");
        int port = FreePorts.forBrokers(1);
        String jmx = " -Dcom.sun.management.jmxremote.";
        shell = shell.with(
                "JAVA_TOOL_OPTIONS",
                "-javaagent:agent.jar -Djava.rmi.server.hostname=127.0.0.1" + jmx
                        + String.join(jmx, "host=127.0.0.1", "port=" + port, "authenticate=false", "ssl=false"));

        assertThat(run(java + "/bin/java Probe " + port))
                .contains("the agent runs", "dnsURLContext")
                .containsPattern("JMX has [1-9]");
    }

    @Test
    @Tag("long")
    void runsEachFeature() throws Exception {
        s3.start(directory);
        LoadBalancedServer registry = LoadBalancedServer.start(ImageJavaTest::answerAsRegistry);
        try (SecureCluster source = new SecureCluster(Files.createDirectory(directory.resolve("source")), 1)) {
            source.brokers.runOn(java);
            source.brokers.configure(1, s3.settings("transaction.state.log.num.partitions=1"));
            source.start();
            shell = Shell.asBuilt()
                    .with("LOGRAFT_JAVA_HOME", java.toString())
                    .with("LOGRAFT_AOT", "off")
                    .with("LOGRAFT_BOOTSTRAP", source.brokers.bootstrap())
                    .with("LOGRAFT_SECURITY", source.files.root().toString());
            source.operator.runs(
                    "topic create orders -p 1 -c remote.storage.enable=true -c remote.upload.interval.ms=1000");

            writeWithAToken(source);
            assertUploaded(source.operator);
            transactionsAndQueues(source.operator);
            Path settings = signInWithKafkasCommand(source);
            mirror(source, settings, registry.url());
            assertUploaded(new Operator(copy));
            decodeInCommandAndConsole();
            writeATable();

            assertThat(source.brokers.said(1) + copy.said(1)).doesNotContain("NoClassDefFoundError");
        } finally {
            registry.close();
        }
    }

    /** A broker accepts tickets, and a command and a mirror get them. The mirror's keytab has a relative path. */
    @Test
    @Tag("kerberos")
    @Tag("long")
    void signsInWithKerberos() throws Exception {
        try (KerberosCluster source = new KerberosCluster(Files.createDirectory(directory.resolve("source")), 1)) {
            source.brokers.runOn(java);
            source.start();
            source.userWithTopic("orders");
            source.operator.runs("security grant orders describe cluster");
            shell = source.kdc
                    .shell()
                    .with("LOGRAFT_JAVA_HOME", java.toString())
                    .with("LOGRAFT_AOT", "off");
            run("echo by ticket | bin/kafka-console-producer.sh --topic orders --bootstrap-server " + source.inside()
                    + " --command-config " + source.file(source.byTicket("orders")));

            Path files = Files.createDirectory(directory.resolve("mirrors"));
            Files.copy(source.kdc.keytab("orders/mirror"), files.resolve("mirror.keytab"));
            Files.writeString(files.resolve("old.properties"), """
                    bootstrap.servers=%s
                    security.protocol=sasl_plaintext
                    sasl.kerberos.service.name=kafka
                    sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true \\
                        storeKey=true doNotPrompt=true keyTab="mirror.keytab" principal="orders/mirror";
                    """.formatted(source.inside()));
            copy.runOn(java);
            copy.surround(1, source.kdc.variables());
            copy.start(directory.resolve("copy"), "mirror.config.dir=" + files);
            Operator operator = new Operator(copy);
            operator.runs("mirror create old --topic orders --from-config old.properties --from " + source.inside());
            operator.sees("consume orders --from-beginning --until-end", "by ticket");
        }
    }

    private static void answerAsRegistry(HttpExchange exchange) throws IOException {
        for (int id = 1; id <= SCHEMAS.size(); id++) {
            if (exchange.getRequestURI().getPath().startsWith("/schemas/ids/" + id)) {
                HttpHandlers.of(200, new Headers(), SCHEMAS.get(id - 1).replace("'", "\\\""))
                        .handle(exchange);
                return;
            }
        }
        HttpHandlers.of(404, new Headers(), "").handle(exchange);
    }

    private static void writeWithAToken(SecureCluster source) throws Exception {
        source.operator.runs("security grant bearer write topic:orders");
        String token = source.token("bearer", Duration.ofHours(1));
        try (Lograft cluster = source.connect(Credentials.of(source.stranger()).withToken(() -> token))) {
            for (String value : RECORDS) {
                cluster.producer()
                        .send(ProducerRecord.of("orders", HexFormat.of().parseHex(value)))
                        .join();
            }
        }
    }

    private static void assertUploaded(Operator operator) {
        operator.sees("storage status orders -o json", "\"remoteEnd\":3");
        assertThat(operator.runs("storage verify")).containsPattern("[1-9]\\d* intact object");
    }

    private void transactionsAndQueues(Operator operator) throws Exception {
        run("bin/lograft perf produce jobs --create -p 1 --records 2 --size 20 --transactional-id once");
        operator.runs("queue create work --topic jobs");
        Path done = directory.resolve("done");
        run("bin/lograft queue work work --until-empty -- sh -c 'echo job >> " + done + "'");
        assertThat(done).hasContent("job\njob\n");
    }

    /** Returns the client.properties of a new user, which signs in by SCRAM over TLS. */
    private Path signInWithKafkasCommand(SecureCluster source) throws Exception {
        Path files = directory.resolve("mirrors");
        run("bin/lograft security user add mirror --generate --out " + files);
        source.operator.runs("security grant mirror all topic:orders");
        source.operator.runs("security grant mirror describe cluster");
        Path settings = files.resolve("client.properties");
        assertThat(run("bin/kafka-acls.sh --list --bootstrap-server " + source.brokers.kafkaBootstrap()
                        + " --command-config " + settings))
                .contains("User:mirror");
        return settings;
    }

    private void mirror(SecureCluster source, Path settings, String registry) throws Exception {
        Files.writeString(
                settings, "bootstrap.servers=" + source.brokers.kafkaBootstrap() + "\n", StandardOpenOption.APPEND);
        copy.runOn(java);
        copy.start(
                directory.resolve("copy"),
                "mirror.config.dir=" + settings.getParent(),
                "schema.registry.url=" + registry,
                "log.remote.storage.enable=true",
                "remote.storage.url=file://" + Files.createDirectory(directory.resolve("store")));
        shell = shell.with("LOGRAFT_BOOTSTRAP", copy.bootstrap()).with("LOGRAFT_SECURITY", "");
        run("bin/lograft mirror create old --topic orders --from-config client.properties --from "
                + source.brokers.kafkaBootstrap());
        new Operator(copy).sees("topic describe orders", "orders");
    }

    private void decodeInCommandAndConsole() throws Exception {
        assertThat(run("bin/lograft consume orders --from-beginning --until-end --decode")
                        .replace(" ", ""))
                .contains("\"avro\":\"hi\"", "\"proto\":\"hi\"", "\"json\":\"hi\"");
        assertThat(console("")).contains("<html");
        // One answer of the console has only what a search finds in two seconds.
        Eventually.holds(Operator.WAIT, "the console decodes the records", () -> {
            String records = console("api/records?topic=orders");
            return records.contains("avro") && records.contains("proto");
        });
    }

    private void writeATable() throws Exception {
        assertThat(run("bin/lograft table run --topic orders --until-end --to " + directory.resolve("lake")))
                .containsPattern("orders +3 +0 ");
    }

    private String console(String path) throws Exception {
        try (InputStream page =
                URI.create("http://" + copy.httpAddress(1) + "/" + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String run(String line) throws Exception {
        return shell.run(COMMAND_MAX, "sh", "-c", line).orFail();
    }
}
