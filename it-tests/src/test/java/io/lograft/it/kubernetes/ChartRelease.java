package io.lograft.it.kubernetes;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;

/** The release "lograft" of the chart, on a control plane of its own, with what an operator does to it. */
final class ChartRelease implements AutoCloseable {
    static final String SERVICE = "lograft.logs.svc.cluster.local";

    private static final String CHART = "packaging/helm/lograft";
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/logs/statefulsets/lograft";

    final ControlPlane plane;
    final StandInKubelet kubelet;

    private final Path directory;

    ChartRelease(Path directory) throws IOException {
        this.directory = directory;
        plane = new ControlPlane(Files.createDirectory(directory.resolve("control-plane")));
        kubelet = new StandInKubelet(plane, Files.createDirectory(directory.resolve("pods")));
    }

    static String host(int broker) {
        return "lograft-" + broker + ".lograft-brokers.logs.svc.cluster.local";
    }

    void startKubernetes() throws IOException, InterruptedException {
        plane.start();
        kubelet.start();
    }

    void createSecret(String name, String file, byte[] content) throws IOException, InterruptedException {
        plane.call("POST", ControlPlane.CORE + "/secrets", """
                {"metadata": {"name": "%s"}, "data": {"%s": "%s"}}
                """.formatted(
                        name, file, Base64.getEncoder().encodeToString(content)));
    }

    /** Takes the text of a file of values. */
    Shell.Result install(String values) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        return plane.helm("install", "lograft", CHART, "--values", file.toString());
    }

    /** Takes values as {@code --set} does. */
    Shell.Result upgrade(String values) throws IOException, InterruptedException {
        return plane.helm("upgrade", "lograft", CHART, "--reuse-values", "--timeout=3m", "--set", values);
    }

    /** The output of a command in the first pod, which must succeed. */
    String lograft(String arguments) throws IOException, InterruptedException {
        return kubelet.exec("lograft-0", "lograft " + arguments).orFail();
    }

    /** How many pods the StatefulSet is meant to have. */
    int brokerCount() throws IOException, InterruptedException {
        return Integer.parseInt(plane.call("GET", STATEFUL_SET, "").text("spec.replicas"));
    }

    /** Pods restart one after the other, so each gets the whole time of waiting. */
    void awaitRollout(int brokers) {
        for (int pods = 1; pods <= brokers; pods++) {
            int least = pods;
            kubelet.await(least + " pods are up to date", () -> count("updatedReplicas") >= least);
        }
        kubelet.await(
                brokers + " brokers are available",
                () -> count("replicas") == brokers
                        && count("updatedReplicas") == brokers
                        && count("availableReplicas") == brokers);
    }

    /** A number in the StatefulSet's status; 0 while that status is from before the last change. */
    private int count(String field) throws IOException, InterruptedException {
        Manifest set = plane.call("GET", STATEFUL_SET, "");
        boolean isFresh = set.text("status.observedGeneration").equals(set.text("metadata.generation"));
        return isFresh && set.has("status." + field) ? Integer.parseInt(set.text("status." + field)) : 0;
    }

    /** Waits until a running or ended pod has printed this. */
    void awaitLog(String pod, String text) {
        kubelet.await(pod + " has logged " + text, () -> kubelet.log(pod).contains(text));
    }

    HttpResponse<String> tryEviction(String pod) throws IOException, InterruptedException {
        return plane.send("POST", ControlPlane.CORE + "/pods/" + pod + "/eviction?dryRun=All", """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
                """.formatted(pod));
    }

    /** Unpacks the administrator's secret into a new directory. */
    Path adminFiles() throws IOException, InterruptedException {
        Path files = Files.createTempDirectory(directory, "admin");
        PodVolumes.unpack(plane.call("GET", ControlPlane.CORE + "/secrets/lograft-user-admin", ""), files);
        return files;
    }

    @Override
    public void close() {
        kubelet.close();
        plane.close();
        kubelet.check();
    }
}
