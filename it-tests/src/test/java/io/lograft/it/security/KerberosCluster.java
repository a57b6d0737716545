package io.lograft.it.security;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Secure brokers and a KDC. Each broker has the Kafka listener INSIDE, which allows SASL without TLS, and OUTSIDE, which does
 * not. The keytab lacks the host that OUTSIDE advertises.
 */
final class KerberosCluster implements AutoCloseable {
    static final String PASSWORD = "a secret";

    final ClusterProcesses brokers;
    final Path root;
    final Path security;
    final Operator operator;
    final Kdc kdc;

    /** That of all brokers. */
    final Path keytab;

    KerberosCluster(Path root, int count) throws IOException, InterruptedException {
        this.root = root;
        brokers = new ClusterProcesses(count).withKafka();
        security = root.resolve("security");
        operator = new Operator(brokers, security.toString());
        kdc = new Kdc(root);
        keytab = root.resolve("broker.keytab");
    }

    void start() throws IOException, InterruptedException {
        Files.copy(kdc.keytab("kafka/localhost", "kafka/balancer.test"), keytab);
        operator.runs("security init");
        brokers.startSome(
                List.of(),
                root,
                "security.dir=" + security,
                "security.audit.file=/dev/stdout",
                "offsets.topic.num.partitions=1",
                "offsets.topic.replication.factor=1");
        for (int id : brokers.ids()) {
            brokers.surround(id, kdc.variables());
            brokers.configure(
                    id,
                    "listeners=grpc://127.0.0.1:%d,raft://127.0.0.1:%d,http://127.0.0.1:%d,kafka://127.0.0.1:%d,kafka://127.0.0.1:%d"
                            .formatted(port(id, 0), port(id, 1), port(id, 2), port(id, 3), port(id, 4)),
                    "advertised.listeners=kafka://localhost:" + port(id, 3) + ",kafka://127.0.0.1:" + port(id, 4),
                    "kafka.listener.names=INSIDE,OUTSIDE",
                    "sasl.plaintext.listeners=INSIDE",
                    "sasl.kerberos.keytab=" + keytab,
                    "sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2](team-.*)s/team-///L,DEFAULT");
        }
        brokers.restart(brokers.ids());
    }

    private int port(int id, int offset) {
        return brokers.grpcPort(id) + offset;
    }

    /** Of broker 1, as the next two. */
    int insidePort() {
        return port(1, 3);
    }

    String inside() {
        return "localhost:" + insidePort();
    }

    String outside() {
        return "127.0.0.1:" + port(1, 4);
    }

    /** Creates a user with {@link #PASSWORD}, who may use the topic and the group of their name. Each broker leads a partition. */
    void userWithTopic(String name) throws IOException {
        setPassword(name);
        operator.runs("security grant " + name + " all topic:" + name + " --group " + name);
        operator.runs("topic create " + name + " -r 1 -p " + brokers.ids().size());
    }

    void setPassword(String user) throws IOException {
        operator.runs("security user add " + user + " --password-file "
                + Files.writeString(root.resolve("secret"), PASSWORD));
    }

    /** Creates a principal, and returns the settings of a Java client that is this principal without TLS. */
    Map<String, Object> byTicket(String principal) throws IOException, InterruptedException {
        return withoutTls(inside(), "GSSAPI", kdc.jaasEntry(principal));
    }

    /** Returns the settings of a Java client that authenticates as this user with a password, without TLS. */
    Map<String, Object> byPassword(String user, String mechanism) {
        return withoutTls(inside(), mechanism, passwordEntry(user, mechanism, PASSWORD));
    }

    static String passwordEntry(String user, String mechanism, String password) {
        String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
        return "org.apache.kafka.common.security." + module + "LoginModule required username=\"" + user
                + "\" password=\"" + password + "\";";
    }

    static Map<String, Object> withoutTls(String address, String mechanism, String jaasEntry) {
        return Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                jaasEntry);
    }

    Map<String, Object> overTls(Map<String, Object> settings) {
        return overTls(settings, security);
    }

    static Map<String, Object> overTls(Map<String, Object> settings, Path security) {
        Map<String, Object> more = new HashMap<>(settings);
        more.putAll(Map.of(
                "security.protocol", "SASL_SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", security.resolve("ca.crt").toString()));
        return more;
    }

    /** A client's file with these settings. */
    String file(Map<String, Object> settings) throws IOException {
        String text = settings.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
        return Files.writeString(Files.createTempFile(root, "client", ".properties"), text)
                .toString();
    }

    List<String> written(String topic) {
        return operator.runs("consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    /** Waits for a warning in the log of broker 1, which its audit lines do not count as. */
    void awaitWarning(String text) {
        Eventually.holds(
                Operator.WAIT,
                () -> "broker 1 has warned of " + text + "\n" + brokers.tail(1),
                () -> brokers.said(1).lines().anyMatch(line -> line.contains("WARN") && line.contains(text)));
    }

    void awaitAudit(String expression) {
        Eventually.holds(
                Operator.WAIT,
                "a broker has audited " + expression,
                () -> brokers.ids().stream()
                        .flatMap(id -> brokers.said(id).lines())
                        .anyMatch(line -> line.matches(".*\"audit\":" + expression + ".*")));
    }

    @Override
    public void close() {
        try (kdc) {
            brokers.end();
        }
    }
}
