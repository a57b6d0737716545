package io.lograft.it.kubernetes;

import static io.lograft.it.kubernetes.ChartRelease.SERVICE;
import static io.lograft.it.kubernetes.ChartRelease.host;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.security.Kdc;
import io.lograft.it.security.OneRecordMain;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The chart installs one secure cluster for all tests. Each can run alone. Their order matters only in that the first ones
 * expect brokers that have never stopped, and the last one uninstalls. The logs of a failed run stay in the temporary directory.
 */
@Tag("packaging")
@Tag("kubernetes")
@Tag("kerberos")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class KubernetesTest {
    private static final int GRPC = FreePorts.one();
    private static final int KAFKA = FreePorts.one();
    private static final int EXTERNAL_KAFKA = FreePorts.one();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Kdc kdc;
    private static ChartRelease release;
    private static StandInKubelet kubelet;

    @BeforeAll
    static void install() throws Exception {
        kdc = new Kdc(directory);
        release = new ChartRelease(directory);
        kubelet = release.kubelet;
        release.startKubernetes();
        Path keytab = kdc.keytab(Stream.of(SERVICE, host(0), host(1), host(2))
                .map(name -> "kafka/" + name)
                .toArray(String[]::new));
        release.createSecret("kerberos", "kafka.keytab", Files.readAllBytes(keytab));
        release.createSecret("source", "client.properties", "security.protocol=SSL".getBytes(UTF_8));
        release.install("""
                ports: {grpc: %1$d, kafka: %2$d, externalKafka: %3$d, raft: %4$d, http: %5$d, registry: %6$d}
                external: {enabled: true, bootstrapHost: lograft.outside.test, brokerHost: "lograft-{id}.outside.test"}
                extraSecrets: [kerberos, source]
                javaOptions: %7$s
                settings:
                  log.retention.ms: 259200000
                  offsets.topic.num.partitions: 4
                  sasl.plaintext.listeners: %2$d
                  sasl.kerberos.keytab: /etc/lograft/secrets/kerberos/kafka.keytab
                  # The disk of this machine may be well filled.
                  balance.disk.max.percent: 100
                minReadySeconds: 3
                declare:
                  roles: [{name: shop, members: [shop-app]}]
                  acls: [{principal: "Role:shop", allow: [read], resources: ["topic:shop.*"]}]
                """.formatted(
                                GRPC,
                                KAFKA,
                                EXTERNAL_KAFKA,
                                FreePorts.one(),
                                FreePorts.one(),
                                FreePorts.one(),
                                kdc.variables().get("JAVA_TOOL_OPTIONS")))
                .orFail();
        release.awaitRollout(3);
    }

    @AfterAll
    static void stop() {
        try (Kdc _ = kdc) {
            if (release != null) {
                release.close();
            }
        }
    }

    @Test
    @Order(1)
    void theBrokersAreSecureAndHaveTheirZonesAndSecrets() throws Exception {
        assertThat(release.lograft("broker list -o json")).contains("zone-0", "zone-1", "zone-2");
        assertThat(release.lograft("security status")).contains("required").doesNotContain("open");
        assertThat(kubelet.file("lograft-0", "/etc/lograft/secrets/source/client.properties"))
                .hasContent("security.protocol=SSL");
        kubelet.await(
                "the job has applied the declaration",
                () -> release.lograft("security explain shop-app read topic:shop.orders")
                        .startsWith("allowed"));
    }

    @Test
    @Order(2)
    void kafkasClientSignsInWithoutTlsByPasswordAndByTicket() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "a secret");
        release.lograft("security user add alice --password-file " + password);
        release.lograft("security grant alice write topic:signed");
        release.lograft("topic create signed --partitions 3");

        writeAs(
                "SCRAM-SHA-512",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=alice password=\"a secret\";");
        writeAs("GSSAPI", kdc.jaasEntry("alice"));

        assertThat(release.lograft("consume signed --from-beginning --until-end")
                        .lines())
                .containsExactlyInAnyOrder("SCRAM-SHA-512", "GSSAPI");
    }

    /** Writes the mechanism's name, from inside Kubernetes. */
    private static void writeAs(String mechanism, String jaasEntry) throws Exception {
        Path settings = Files.writeString(directory.resolve("client.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.kerberos.service.name=kafka
                sasl.mechanism=%s
                sasl.jaas.config=%s
                """.formatted(mechanism, jaasEntry));
        List<String> command = ServiceNames.javaWith(
                kubelet.names().inside(),
                OneRecordMain.class,
                settings.toString(),
                SERVICE + ":" + KAFKA,
                "signed",
                mechanism);
        kdc.shell().run(Operator.WAIT, command.toArray(String[]::new)).orFail();
    }

    @Test
    @Order(3)
    void aRollingRestartUnderLoadFailsNoRequest() throws Exception {
        String admin = release.adminFiles().toString();
        try (ChartLoad inside = ChartLoad.start(kubelet.names().inside(), admin, "inside", SERVICE + ":" + GRPC);
                ChartLoad outside = ChartLoad.start(
                        kubelet.names().outside(),
                        admin,
                        "outside",
                        "lograft.outside.test:" + GRPC,
                        "lograft.outside.test:" + EXTERNAL_KAFKA)) {
            kubelet.await("the clients write", () -> inside.isRunning() && outside.isRunning());
            kubelet.await(
                    "the budget allows an eviction",
                    () -> release.tryEviction("lograft-0").statusCode() == 201);
            release.upgrade("settings.num\\.partitions=5").orFail();
            kubelet.await(
                    "the budget refuses an eviction while another broker restarts",
                    () -> release.tryEviction("lograft-0")
                            .body()
                            .contains("would violate the pod's disruption budget"));
            kubelet.await("the second broker stops", () -> kubelet.stops().size() >= 2);
            kubelet.await("the third broker stops", () -> kubelet.stops().size() >= 3);
            release.awaitRollout(3);

            assertThat(kubelet.stops())
                    .containsExactly(
                            "lograft-2 beside 2 ready", "lograft-1 beside 2 ready", "lograft-0 beside 2 ready");
            List<String> audits = List.of(inside.finish(), outside.finish()).stream()
                    .flatMap(List::stream)
                    .toList();
            audits.forEach(System.out::println);
            assertThat(audits).hasSize(3).noneMatch(audit -> audit.startsWith("audited 0 "));
        }
        assertThat(kubelet.log("lograft-0")).contains("num.partitions=5");
        String topics = "kafka-topics.sh --list --bootstrap-server " + SERVICE + ":" + KAFKA + " --command-config "
                + admin + "/client.properties";
        assertThat(kubelet.exec("lograft-0", topics).orFail()).contains("inside", "outside");
    }

    @Test
    @Order(4)
    void scalingUpAndDownMovesReplicasAndVotesWithoutACommand() throws Exception {
        List<String> values =
                IntStream.range(0, 800).mapToObj(Integer::toString).toList();
        String keyed = values.stream().map(value -> value + ":" + value).collect(Collectors.joining("\n"));
        release.lograft("topic create wide --partitions 8 --replicas 3");
        kubelet.exec("lograft-0", "lograft produce wide --key-separator :", keyed)
                .orFail();

        aFourthBrokerGetsItsShare();
        fiveBrokersVote();
        twoVotersLeave();

        assertThat(release.lograft("consume wide --from-beginning --until-end").lines())
                .containsExactlyInAnyOrderElementsOf(values);
    }

    /**
     * Checks that a fourth broker gets its share of the load. The Helm upgrade that adds the broker also adds a host
     * name to the certificates, which the running brokers must pick up.
     */
    private static void aFourthBrokerGetsItsShare() throws Exception {
        List<String> stops = kubelet.stops();
        String newName = "lograft-external.logs.svc.cluster.local";
        release.upgrade("brokers=4,security.extraHosts={" + newName + "}").orFail();
        release.awaitRollout(4);
        assertThat(kubelet.stops()).as("adding a broker restarts no other").isEqualTo(stops);
        assertThat(release.lograft("broker list --bootstrap " + newName + ":" + GRPC))
                .contains("lograft-3");

        // This shortens the five minutes before a broker is filled.
        release.lograft("broker config --set balance.dead.after.ms=3s");
        kubelet.await(
                "broker 3 has replicas that are in sync",
                () -> release.lograft("topic describe wide -o json").matches("(?s).*\"isr\":\\[[0-9,]*3.*"));
        release.lograft("broker config --set balance.dead.after.ms=15m");
    }

    private static void fiveBrokersVote() throws Exception {
        release.upgrade("brokers=5,voters=5").orFail();
        release.awaitRollout(5);
        release.awaitLog("lograft-voters", "2 voters were added");
        assertThat(release.lograft("cluster describe")).contains("voters 0,1,2,3,4\n");
    }

    private static void twoVotersLeave() throws Exception {
        assertThat(release.upgrade("brokers=3,voters=3").status()).isNotZero();
        assertThat(kubelet.log("lograft-upgrade-check"))
                .contains("broker 3 holds", "broker 4 is a voter", "decommissionOnScaleDown=true");
        assertThat(release.brokerCount()).isEqualTo(5);

        release.lograft("metadata transfer-leader 4");
        release.upgrade("brokers=3,voters=3,decommissionOnScaleDown=true").orFail();
        release.awaitRollout(3);

        kubelet.await(
                "the cluster is healthy, and has forgotten both",
                () -> release.plane.helm("test", "lograft").status() == 0
                        && kubelet.log("lograft-health").contains("healthy: 3 brokers"));
        assertThat(release.lograft("cluster describe"))
                .contains("voters 0,1,2\n")
                .doesNotContain("lograft-3", "lograft-4");
    }

    @Test
    @Order(5)
    void anUninstallKeepsTheCa() throws Exception {
        release.plane.helm("uninstall", "lograft").orFail();

        assertThat(release.plane.all("secrets")).extracting(Manifest::name).contains("lograft-ca");
    }
}
