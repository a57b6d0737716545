package io.lograft.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * One process of Apache Kafka, in the version that the benchmarks use. Clients reach it in plaintext, and a mirror with
 * TLS and SASL.
 */
final class RealKafka implements AutoCloseable {
    static final String PASSWORD = "a-secret-of-the-source";

    private static final Path HOME = Shell.ROOT.resolve("target/bench/kafka");
    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

    private final Path directory;
    private final int port = FreePorts.forBrokers(1);
    private Process process;

    /** The settings replace those of the same keys. */
    RealKafka(Path directory, String... settings) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        Shell.inRoot()
                .with("PEER_HOME", HOME.toString())
                .run(Duration.ofMinutes(5), "bench/kafka/setup.sh")
                .orFail();
        Shell.inRoot()
                .run(
                        MirrorChecks.PATIENCE,
                        JDK.resolve("keytool").toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=kafka",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        keys())
                .orFail();
        Files.writeString(
                directory.resolve("server.properties"),
                """
                process.roles=broker,controller
                node.id=1
                controller.quorum.voters=1@127.0.0.1:%3$d
                listeners=PLAINTEXT://127.0.0.1:%1$d,SASL_SSL://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
                log.dirs=%4$s
                ssl.keystore.location=%5$s
                ssl.keystore.password=%6$s
                sasl.enabled.mechanisms=PLAIN
                listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_mirror="%6$s";
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                allow.everyone.if.no.acl.found=true
                super.users=User:ANONYMOUS
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                transaction.state.log.num.partitions=1
                # Flink asks for one hour.
                transaction.max.timeout.ms=3600000
                group.initial.rebalance.delay.ms=0
                log.retention.hours=720
                log.cleaner.backoff.ms=500
                log.cleaner.dedupe.buffer.size=4194304
                broker.session.timeout.ms=4000
                broker.heartbeat.interval.ms=500
                """.formatted(port, port + 1, port + 2, directory.resolve("data"), keys(), PASSWORD)
                        + String.join("\n", settings));
        Shell.inRoot()
                .run(
                        MirrorChecks.PATIENCE,
                        java("kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", settings()))
                .orFail();
    }

    void start() throws IOException {
        Path log = directory.resolve("kafka.log");
        process = new ProcessBuilder(java("kafka.Kafka", settings()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Eventually.holds(
                MirrorChecks.PATIENCE,
                "Kafka starts or ends",
                () -> !process.isAlive() || Files.readString(log).contains("Kafka Server started"));
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    String secureAddress() {
        return "127.0.0.1:" + (port + 1);
    }

    /** A {@code client.properties} for {@link #secureAddress}. */
    String clientProperties(String password) {
        return clientProperties("mirror", password);
    }

    String clientProperties(String user, String password) {
        return """
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                ssl.truststore.location=%s
                ssl.truststore.password=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="%s" password="%s";
                """.formatted(secureAddress(), keys(), PASSWORD, user, password);
    }

    /** Runs {@code kafka-acls.sh} as an administrator, with the options that follow those for the connection. */
    void alterAcls(String options) throws IOException, InterruptedException {
        String line =
                "org.apache.kafka.tools.AclCommand --bootstrap-server " + address() + " " + options.replace("'", "");
        Shell.inRoot().run(MirrorChecks.PATIENCE, java(line.split(" "))).orFail();
    }

    private String keys() {
        return directory.resolve("kafka.p12").toString();
    }

    private String settings() {
        return directory.resolve("server.properties").toString();
    }

    private static String[] java(String... arguments) {
        return Stream.concat(
                        Stream.of(
                                JDK.resolve("java").toString(),
                                "-Xmx400m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-Dlog4j2.configurationFile=" + HOME.resolve("log4j2.xml"),
                                "-cp",
                                HOME.resolve("libs") + "/*"),
                        Stream.of(arguments))
                .toArray(String[]::new);
    }

    /** As {@code kill -9}. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill();
    }
}
