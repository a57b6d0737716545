package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.lograft.cli.local.ReadyProbe;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.ScriptedJava;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.security.Kdc;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code packaging/dist} makes, unpacked away from the sources. The package is not installed here: packaging/install-test does
 * that, under a systemd in containers.
 */
@Tag("packaging")
class InstalledCopyTest {
    private static final Duration LONG = Duration.ofMinutes(6);
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final Map<String, String> ENVIRONMENT =
            Map.of("PATH", "/usr/bin:/bin", "JAVA_HOME", System.getProperty("java.home"));

    @TempDir
    static Path packageRoot;

    private static Path archive;
    private static Path unit;
    private static String control;

    @TempDir
    Path directory;

    private final Map<Integer, Process> brokers = new HashMap<>();
    private int firstPort;

    @BeforeAll
    static void pack() throws Exception {
        List<String> made = Shell.inRoot()
                .with("LOGRAFT_BUILD", "never")
                .run(LONG, "packaging/dist", "deb")
                .orFail()
                .lines()
                .toList();
        assertThat(made).hasSize(2);
        archive = Shell.ROOT.resolve(made.get(0));
        Shell.inRoot()
                .run(LONG, "dpkg-deb", "-x", made.get(1), packageRoot.toString())
                .orFail();
        control = Shell.inRoot().run(LONG, "dpkg-deb", "-f", made.get(1)).orFail();
        unit = packageRoot.resolve("usr/lib/systemd/system/lograft.service");
    }

    @AfterEach
    void killBrokers() throws InterruptedException {
        for (Process broker : brokers.values()) {
            broker.destroyForcibly().waitFor();
        }
    }

    @Test
    void thePackageNamesItsArchitectureAndKeepsItsDataFromOtherUsers() throws Exception {
        assertThat(control).containsPattern("Architecture: (amd64|arm64)");
        assertThat(control).contains("Breaks: openjdk-25-jre-headless (<< 25.0.3)");
        assertThat(packageRoot.resolve("usr/lib/lograft/lib/native")).isDirectory();
        assertThat(packageRoot.resolve("usr/share/lograft/bin/kafka-topics.sh")).isExecutable();
        assertThat(Files.readAllLines(unit)).contains("StateDirectoryMode=0750", "UMask=0027");
    }

    @Test
    void theJarsForTablesLieApartFromTheBrokersAndRepeatNoneOfThem() throws Exception {
        Path lib = packageRoot.resolve("usr/lib/lograft/lib");
        List<String> ofBrokers = artifactsIn(lib);

        assertThat(ofBrokers).contains("avro").noneMatch(name -> name.matches(".*(iceberg|parquet|hadoop|tables).*"));
        assertThat(artifactsIn(lib.resolve("tables")))
                .contains("lograft-tables", "iceberg-core")
                .doesNotContainAnyElementsOf(ofBrokers);
    }

    private static List<String> artifactsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .map(name -> name.replaceFirst("-\\d.*", ""))
                    .toList();
        }
    }

    @Test
    void theArchiveAndThePackageContainTheManualAndTheProtoFiles() throws Exception {
        Path home = unpack("copy");

        for (Path root : List.of(home, packageRoot.resolve("usr/share/doc/lograft"))) {
            assertThat(names(root.resolve("docs").toRealPath())).isEqualTo(names(Shell.ROOT.resolve("docs")));
            assertThat(root.resolve("CHANGELOG.md")).isNotEmptyFile();
            assertThat(root.resolve("proto/src/main/proto/lograft/v1/log_service.proto"))
                    .isNotEmptyFile();
        }
        assertThat(home.resolve("systemd/lograft.service")).hasSameTextualContentAs(unit);
    }

    @Test
    @Tag("long")
    void threeBrokersMoveToAnotherCopyOneByOneAndChangeNeither() throws Exception {
        Path former = unpack("former");
        Path next = unpack("next");
        Set<String> shipped = names(former);
        assertThat(shipped).contains("config/prometheus/lograft-rules.yml", "config/grafana/provisioning");
        firstPort = FreePorts.forBrokers(IDS.size());
        for (int id : IDS) {
            configure(former, id);
            start(former, id);
        }
        IDS.forEach(this::awaitReady);
        command(former, "", "topic create orders -p 1 -r 3");
        command(former, "before\n", "produce orders");

        try (Lograft cluster = Lograft.connect("localhost:" + port(1) + ",localhost:" + port(2))) {
            for (int id : IDS) {
                stopAsSystemdDoes(id);
                assertThat(cluster.producer().send(ProducerRecord.of("orders", "7", "without " + id)))
                        .succeedsWithin(LONG);
                start(next, id);
                awaitReady(id);
                Eventually.holds(
                        LONG,
                        "broker " + id + " is in sync",
                        () -> cluster.admin().describeTopic("orders").partitions().stream()
                                .noneMatch(TopicDescription.Partition::isUnderReplicated));
            }
        }

        assertThat(command(next, "", "consume orders --from-beginning --until-end")
                        .lines())
                .containsExactly("before", "without 1", "without 2", "without 3");
        assertThat(command(next, "", "table run --topic orders --until-end --to " + directory.resolve("lake")))
                .containsPattern("orders +4 +0 ");
        assertThat(names(former)).as("no caches, no logs").isEqualTo(shipped);
        assertThat(names(next)).isEqualTo(shipped);
    }

    /** The script runs with the package's paths, and with scripts in the place of the system's commands. */
    @Test
    void anUpgradeThatCouldNotStartLeavesTheRunningBrokerAlone() throws Exception {
        Path tools = directory.resolve("tools");
        for (String name : List.of("getent", "install", "systemctl", "deb-systemd-invoke")) {
            ScriptedJava.program(tools.resolve(name), "echo " + name + " \"$@\"");
        }
        Path variables = directory.resolve("default");
        String postinst = Files.readString(Shell.ROOT.resolve("packaging/debian/postinst"))
                .replace("/usr/bin/lograft", packageRoot + "/usr/bin/lograft")
                .replace("/etc/default/lograft", variables.toString())
                .replace("/run/systemd/system", directory.toString());
        Shell dpkg = new Shell(directory, Map.of("PATH", tools + ":/usr/bin:/bin", "LOGRAFT_AOT", "off"));
        String[] upgrade = {"sh", "-c", postinst, "postinst", "configure", "0.8.0"};

        Files.writeString(
                variables, "LOGRAFT_JAVA_HOME=" + ScriptedJava.create(directory.resolve("17"), "17.0.16", ""));
        Shell.Result refused = dpkg.run(LONG, upgrade);
        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("is Java 17.0.16", "dpkg --configure lograft");
        assertThat(refused.out()).doesNotContain("restart");

        Files.writeString(variables, "LOGRAFT_JAVA_HOME=" + System.getProperty("java.home"));
        ScriptedJava.program(tools.resolve("systemd-run"), "echo \"$@\"; exit 1");
        Shell.Result tooOld = dpkg.run(LONG, upgrade);
        assertThat(tooOld.status()).isOne();
        assertThat(tooOld.out()).contains("broker check-upgrade").doesNotContain("restart");

        ScriptedJava.program(tools.resolve("systemd-run"), "true");
        assertThat(dpkg.run(LONG, upgrade).orFail()).contains("try-restart lograft.service");
    }

    @Test
    void thePackageHasItsFilesWhereDebianWantsThem() throws Exception {
        assertThat(new Shell(packageRoot, ENVIRONMENT)
                        .run(LONG, "usr/bin/lograft", "--version")
                        .orFail())
                .startsWith("lograft ");
        assertThat(packageRoot.resolve("etc/lograft/broker.properties"))
                .content()
                .contains("\nlog.dirs=/var/lib/lograft/log\n", "\nmetadata.dir=/var/lib/lograft/metadata\n");
        assertThat(unit)
                .content()
                .contains("ExecStart=/usr/bin/lograft broker start -c /etc/lograft/broker.properties\n");
    }

    /** The broker gets the file of a Kafka broker, and the commands get their JAAS file as Kafka's do. */
    @Test
    @Tag("kerberos")
    @Tag("long")
    void thePackageServesTheUsersAndTicketsOfAKafkaFile() throws Exception {
        try (Kdc kdc = new Kdc(directory)) {
            firstPort = FreePorts.forBrokers(1);
            Path bin = packageRoot.resolve("usr/share/lograft/bin");
            Shell shell = kdc.shell()
                    .in(directory)
                    .with("PATH", bin + ":/usr/bin:/bin")
                    .with("JAVA_HOME", System.getProperty("java.home"))
                    .with("LOGRAFT_AOT", "off")
                    .with("LOGRAFT_BOOTSTRAP", "localhost:" + port(1))
                    .with("LOGRAFT_SECURITY", directory + "/security");
            shell.run(LONG, bin + "/lograft", "security", "init").orFail();
            Files.writeString(configuration(1), """
                    node.id=1
                    log.dirs=%1$s/log
                    listeners=grpc://localhost:%2$d,raft://localhost:%3$d,http://localhost:%4$d,SASL_PLAINTEXT://localhost:%5$d
                    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                    sasl.enabled.mechanisms=GSSAPI,PLAIN
                    listener.name.sasl_plaintext.gssapi.sasl.jaas.config=%6$s
                    listener.name.sasl_plaintext.plain.sasl.jaas.config=%7$s user_admin="weak" user_alice="secret";
                    security.dir=%1$s/security
                    sasl.plaintext.mechanisms=GSSAPI,PLAIN
                    """.formatted(
                            directory,
                            port(1),
                            port(1) + 1,
                            port(1) + 2,
                            port(1) + 3,
                            kdc.jaasEntry("kafka/localhost"),
                            PLAIN));
            ProcessBuilder broker = new ProcessBuilder(
                            bin + "/kafka-server-start.sh", configuration(1).toString())
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output(1).toFile());
            broker.environment().putAll(shell.environment());
            brokers.put(1, broker.start());
            awaitReady(1);

            String importing = "lograft security user import " + configuration(1);
            assertThat(shell.run(LONG, "sh", "-c", importing + " && lograft security grant alice all topic:orders")
                            .orFail())
                    .contains("added: alice\n", "skipped: admin is a super user");
            Files.writeString(directory.resolve("jaas.conf"), "KafkaClient { " + kdc.jaasEntry("alice") + " };");
            Files.writeString(
                    directory.resolve("ticket"), "security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka");
            Files.writeString(
                    directory.resolve("password"),
                    "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + PLAIN
                            + " username=alice password=secret;");
            String topics = "kafka-topics.sh --bootstrap-server localhost:" + (port(1) + 3) + " --command-config ";
            assertThat(shell.with("KAFKA_OPTS", "-Djava.security.auth.login.config=jaas.conf")
                            .run(
                                    LONG,
                                    "sh",
                                    "-c",
                                    topics + "ticket --create --topic orders && " + topics + "password --list")
                            .orFail())
                    .isEqualTo("Created topic orders.\norders\n");
        }
    }

    @Test
    void thePackagePutsKafkasCommandsLastOnThePath() throws Exception {
        String profile = Files.readString(packageRoot.resolve("etc/profile.d/lograft.sh"))
                .replace("/usr/lib", packageRoot + "/usr/lib");
        Shell login = new Shell(directory, ENVIRONMENT);

        assertThat(login.run(LONG, "sh", "-c", profile + profile + "echo $PATH; kafka-topics.sh --version")
                        .orFail())
                .startsWith("/usr/bin:/bin:" + packageRoot + "/usr/lib/lograft/kafka-bin\nlograft ");
        assertThat(packageRoot.resolve("usr/lib/lograft/kafka-bin/kafka-server-start.sh"))
                .doesNotExist();
        assertThat(packageRoot.resolve("etc/default/lograft")).content().contains("#LOGRAFT_HEAP_OPTS=");
    }

    @Test
    void preparingInADirectoryThatCannotBeWrittenIsAnError() throws Exception {
        Path home = unpack("copy");
        String asAnyUser = System.getProperty("user.name").equals("root")
                ? "setpriv --inh-caps=-all --bounding-set=-dac_override "
                : "";
        assertThat(home.toFile().setWritable(false)).isTrue();

        Shell.Result result = new Shell(home, ENVIRONMENT)
                .with("LOGRAFT_AOT", "")
                .run(LONG, (asAnyUser + "bin/lograft --prepare").split(" ", -1));

        assertThat(home.toFile().setWritable(true)).isTrue();
        assertThat(result.status()).isOne();
        assertThat(result.err())
                .startsWith("error: STORAGE_ERROR: the start-up caches cannot be written to ")
                .hasLineCount(1);
    }

    @Test
    void systemdFindsNoFaultInTheUnit() throws Exception {
        if (!Files.isExecutable(Path.of("/usr/bin/systemd-analyze"))) {
            new MissingProgram("the check of the systemd unit", "systemd-analyze is missing").skipTest();
        }
        Path copy = directory.resolve("lograft.service");
        Files.writeString(copy, Files.readString(unit).replace("ExecStart=", "ExecStart=" + packageRoot));
        Shell.Result result = Shell.inRoot().run(LONG, "systemd-analyze", "verify", copy.toString());
        // An unknown key is only a warning.
        assertThat(result.bothOrFail()).doesNotContain("lograft");
    }

    private Path unpack(String name) throws Exception {
        Path home = Files.createDirectory(directory.resolve(name));
        new Shell(home, ENVIRONMENT)
                .run(LONG, "tar", "-xzf", archive.toString(), "--strip-components=1")
                .orFail();
        return home;
    }

    private void configure(Path home, int id) throws IOException {
        String voters = IDS.stream()
                .map(voter -> voter + "@localhost:" + (port(voter) + 1))
                .collect(Collectors.joining(","));
        Path data = directory.resolve("data-" + id);
        String own = """
                broker.id=%d
                listeners=grpc://localhost:%d,raft://localhost:%d,http://localhost:%d
                metadata.voters=%s
                log.dirs=%s/log
                metadata.dir=%s/metadata
                """.formatted(id, port(id), port(id) + 1, port(id) + 2, voters, data, data);
        Files.writeString(configuration(id), Files.readString(home.resolve("config/broker.properties")) + own);
    }

    private void start(Path home, int id) throws IOException {
        ProcessBuilder broker = new ProcessBuilder(
                        "bin/lograft",
                        "broker",
                        "start",
                        "-c",
                        configuration(id).toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(id).toFile());
        broker.environment().clear();
        broker.environment().putAll(ENVIRONMENT);
        // No file can be made there, so the broker runs only if the archive has its native libraries.
        broker.environment()
                .put(
                        "LOGRAFT_JAVA_OPTS",
                        String.join(" ", ClusterProcesses.COMPILER_OPTIONS) + " -Djava.io.tmpdir=/proc");
        brokers.put(id, broker.start());
    }

    private void awaitReady(int id) {
        Eventually.holds(
                LONG,
                () -> "broker " + id + " is ready:\n" + contentOf(output(id).toFile()),
                () -> ReadyProbe.isReady(port(id) + 2));
    }

    private void stopAsSystemdDoes(int id) throws InterruptedException {
        Process broker = brokers.get(id);
        broker.destroy();
        assertThat(broker.waitFor(LONG)).as("broker %d has stopped", id).isTrue();
        assertThat(unit).content().contains("\nSuccessExitStatus=" + broker.exitValue() + "\n");
    }

    private String command(Path home, String input, String arguments) throws Exception {
        return new Shell(home, ENVIRONMENT)
                .with("LOGRAFT_BOOTSTRAP", "localhost:" + port(1))
                .run(input, LONG, ("bin/lograft " + arguments).split(" "))
                .orFail();
    }

    private int port(int id) {
        return firstPort + 10 * (id - 1);
    }

    private Path configuration(int id) {
        return directory.resolve("broker-" + id + ".properties");
    }

    private Path output(int id) {
        return directory.resolve("broker-" + id + ".out");
    }

    private static Set<String> names(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home)) {
            return files.map(home::relativize).map(Path::toString).collect(Collectors.toSet());
        }
    }
}
