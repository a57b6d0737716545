package io.lograft.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A benchmark cluster of Apache Kafka, with its distribution's default settings and JVM options. Each node is both
 * broker and controller.
 */
public final class KafkaBenchCluster extends BenchCluster {
    private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

    /** Each certificate is that of a super user. */
    private static final List<String> USERS = List.of(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "ssl.principal.mapping.rules=RULE:^.*$/admin/",
            "super.users=User:admin",
            "sasl.enabled.mechanisms=SCRAM-SHA-512",
            "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config="
                    + "org.apache.kafka.common.security.scram.ScramLoginModule required;");

    private final Path kafkaHome;

    public KafkaBenchCluster(BenchEnvironment workbench, BenchClusterSpec shape)
            throws IOException, InterruptedException {
        super(workbench, shape, "kafka");
        kafkaHome = workbench.kafkaHome();
    }

    @Override
    void configure(int id) throws IOException, InterruptedException {
        int inSyncMin = Math.min(2, shape.replicas());
        String protocol = hasTls() ? "SSL" : "PLAINTEXT";
        boolean hasUsers = shape.security() == BenchClusterSpec.Security.TLS_AND_USERS;
        String sasl = hasUsers ? ",SASL_SSL://" + bound("sasl", id) : "";
        List<String> lines = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "controller.quorum.voters=" + voters(),
                "controller.listener.names=CONTROLLER",
                "listener.security.protocol.map=%1$s:%1$s,CONTROLLER:%1$s,SASL_SSL:SASL_SSL".formatted(protocol),
                "inter.broker.listener.name=" + protocol,
                "listeners=" + protocol + "://" + bound("kafka", id) + ",CONTROLLER://" + bound("raft", id) + sasl,
                "advertised.listeners=" + protocol + "://" + advertised("kafka", id) + sasl,
                "log.dirs=" + logDirectory(id),
                "offsets.topic.replication.factor=" + shape.replicas(),
                "transaction.state.log.replication.factor=" + shape.replicas(),
                "transaction.state.log.min.isr=" + inSyncMin,
                "share.coordinator.state.topic.replication.factor=" + shape.replicas(),
                "share.coordinator.state.topic.min.isr=" + inSyncMin,
                // The kernel would write a deleted topic to the disk while the next system is measured.
                "log.segment.delete.delay.ms=100",
                "log.initial.task.delay.ms=1000"));
        if (hasTls()) {
            lines.addAll(writeKeyStore(certificateFiles(id)));
        }
        if (hasUsers) {
            lines.addAll(USERS);
        }
        shape.settings().forEach((name, value) -> lines.add(name + "=" + value));
        Files.write(settingsFile(id), lines);
        workbench.run(java(
                        "-XX:TieredStopAtLevel=1",
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        CLUSTER_ID,
                        "-c",
                        settingsFile(id).toString())
                .toArray(String[]::new));
    }

    /** Joins a broker's key and certificate in one file, as Kafka needs them, and returns the settings for TLS. */
    private static List<String> writeKeyStore(Path files) throws IOException {
        Path keyStore = files.resolve("keystore.pem");
        Files.writeString(
                keyStore, Files.readString(files.resolve("tls.key")) + Files.readString(files.resolve("tls.crt")));
        return List.of(
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + keyStore,
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + files.resolve("ca.crt"),
                "ssl.client.auth=required");
    }

    @Override
    public Map<String, String> flushModeSettings(String mode) {
        return Map.of();
    }

    @Override
    List<String> command(int id) {
        return java(
                "-Xms1g",
                "-Xmx1g",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "kafka.Kafka",
                settingsFile(id).toString());
    }

    @Override
    public List<String> script(String name, String kafkaClass) {
        return java("-Xmx512m", "-XX:+UseG1GC", "-Dpeer.log=OFF", "org.apache.kafka.tools." + kafkaClass);
    }

    @Override
    public String saslAddresses() throws IOException {
        return addresses("sasl");
    }

    @Override
    String voterAddress(int id) throws IOException {
        return bound("raft", id);
    }

    private List<String> java(String... arguments) {
        Stream<String> java = Stream.of(
                BenchEnvironment.jdk("java"),
                "-Dlog4j2.configurationFile=" + kafkaHome.resolve("log4j2.xml"),
                "-cp",
                kafkaHome.resolve("libs") + "/*");
        return Stream.concat(java, Stream.of(arguments)).toList();
    }
}
