package io.lograft.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Each test installs a secure cluster with the chart. The logs of a failed run stay in its temporary directory. */
@Tag("packaging")
@Tag("kubernetes")
class KubernetesTest {
    private static final String CHART = "packaging/helm/lograft";
    private static final String SERVICE = "lograft.logs.svc.cluster.local";
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/logs/statefulsets/lograft";

    private final int grpc = FreePorts.one();
    private final int kafka = FreePorts.one();
    private final int externalKafka = FreePorts.one();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private ControlPlane plane;
    private StandInKubelet kubelet;

    @BeforeEach
    void start() throws Exception {
        plane = new ControlPlane(Files.createDirectory(directory.resolve("control-plane")));
        kubelet = new StandInKubelet(plane, Files.createDirectory(directory.resolve("pods")));
        plane.start();
        kubelet.start();
        install();
    }

    @AfterEach
    void stop() {
        kubelet.close();
        plane.close();
        kubelet.check();
    }

    @Test
    void aBrokerIsAddedAndLeavesOnlyOnceItIsDecommissioned() throws Exception {
        assertThat(lograft("broker list -o json")).contains("zone-0", "zone-1", "zone-2");
        assertThat(lograft("security status")).contains("required").doesNotContain("open");
        assertThat(kubelet.file("lograft-0", "/etc/lograft/secrets/source/client.properties"))
                .hasContent("security.protocol=SSL");

        grow();
        shrink();
        plane.helm("uninstall", "lograft").orFail();
        assertThat(plane.all("secrets")).extracting(Manifest::name).contains("lograft-ca");
    }

    private void install() throws Exception {
        plane.call("POST", ControlPlane.CORE + "/secrets", """
                {"metadata": {"name": "source"}, "stringData": {"client.properties": "security.protocol=SSL"}}
                """);
        Path values = Files.writeString(directory.resolve("values.yaml"), """
                ports: {grpc: %d, raft: %d, http: %d, kafka: %d, externalKafka: %d, registry: %d}
                external: {enabled: true, bootstrapHost: lograft.outside.test, brokerHost: "lograft-{id}.outside.test"}
                extraSecrets: [source]
                settings: {log.retention.ms: 259200000, offsets.topic.num.partitions: 4}
                minReadySeconds: 3
                """.formatted(
                        grpc, FreePorts.one(), FreePorts.one(), kafka, externalKafka, FreePorts.one()));
        plane.helm("install", "lograft", CHART, "--values", values.toString()).orFail();
        awaitRollout(3);
    }

    @Test
    void aRollingRestartUnderLoadFailsNoRequest() throws Exception {
        String admin = adminFiles().toString();
        try (ChartLoad inside = ChartLoad.start(kubelet.names().inside(), admin, "inside", SERVICE + ":" + grpc);
                ChartLoad outside = ChartLoad.start(
                        kubelet.names().outside(),
                        admin,
                        "outside",
                        "lograft.outside.test:" + grpc,
                        "lograft.outside.test:" + externalKafka)) {
            kubelet.await("the clients write", () -> inside.isRunning() && outside.isRunning());
            kubelet.await(
                    "the budget allows an eviction",
                    () -> tryEviction("lograft-0").statusCode() == 201);
            upgrade("settings.num\\.partitions=5").orFail();
            kubelet.await(
                    "the budget refuses an eviction while another broker restarts",
                    () -> tryEviction("lograft-0").body().contains("would violate the pod's disruption budget"));
            kubelet.await("the second broker stops", () -> kubelet.stops().size() >= 2);
            kubelet.await("the third broker stops", () -> kubelet.stops().size() >= 3);
            awaitRollout(3);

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
        String topics = "kafka-topics.sh --list --bootstrap-server " + SERVICE + ":" + kafka + " --command-config "
                + admin + "/client.properties";
        assertThat(kubelet.exec("lograft-0", topics).orFail()).contains("inside", "outside");
    }

    private Path adminFiles() throws IOException, InterruptedException {
        Path files = Files.createDirectory(directory.resolve("admin"));
        PodVolumes.unpack(plane.call("GET", ControlPlane.CORE + "/secrets/lograft-user-admin", ""), files);
        return files;
    }

    private HttpResponse<String> tryEviction(String pod) throws IOException, InterruptedException {
        return plane.send("POST", ControlPlane.CORE + "/pods/" + pod + "/eviction?dryRun=All", """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
                """.formatted(pod));
    }

    /** The same upgrade adds a name to the certificates, which the running brokers must pick up. */
    private void grow() throws Exception {
        String newName = "lograft-external.logs.svc.cluster.local";
        upgrade("brokers=4,security.extraHosts={" + newName + "}").orFail();
        awaitRollout(4);
        lograft("topic create wide --partitions 4 --replicas 3");

        assertThat(kubelet.stops()).as("adding a broker restarts no other").isEmpty();
        assertThat(lograft("broker list --bootstrap " + newName + ":" + grpc)).contains("lograft-3");
    }

    private void shrink() throws Exception {
        assertThat(upgrade("brokers=3").status()).isNotZero();
        assertThat(kubelet.log("lograft-upgrade-check")).contains("broker 3 holds", "lograft broker decommission 3");
        assertThat(plane.call("GET", STATEFUL_SET, "").text("spec.replicas")).isEqualTo("4");

        lograft("broker decommission 3");
        upgrade("brokers=3").orFail();
        awaitRollout(3);
        kubelet.await(
                "broker 3 is forgotten",
                () -> kubelet.exec("lograft-0", "lograft broker forget 3").status() == 0);
        kubelet.await("helm test passes", () -> plane.helm("test", "lograft").status() == 0);
        assertThat(kubelet.log("lograft-health")).contains("healthy: 3 brokers");
    }

    private Shell.Result upgrade(String values) throws IOException, InterruptedException {
        return plane.helm("upgrade", "lograft", CHART, "--reuse-values", "--timeout=2m", "--set", values);
    }

    private String lograft(String arguments) throws IOException, InterruptedException {
        return kubelet.exec("lograft-0", "lograft " + arguments).orFail();
    }

    private void awaitRollout(int brokers) {
        String count = Integer.toString(brokers);
        kubelet.await(brokers + " brokers are up to date and available", () -> {
            Manifest set = plane.call("GET", STATEFUL_SET, "");
            return set.text("status.observedGeneration").equals(set.text("metadata.generation"))
                    && set.text("status.replicas").equals(count)
                    && set.text("status.updatedReplicas").equals(count)
                    && set.text("status.availableReplicas").equals(count);
        });
    }
}
