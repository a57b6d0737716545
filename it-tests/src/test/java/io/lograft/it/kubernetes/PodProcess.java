package io.lograft.it.kubernetes;

import io.lograft.broker.text.JsonTrees;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One pod, whose containers run one after the other as processes. They get the pod's arguments and variables, with these
 * changes: bin/lograft stands for the image, paths lie below a directory, listeners bind the pod's own loopback address, and
 * names come from a file. Owned by: the thread of {@link StandInKubelet}, or one that holds its lock.
 */
final class PodProcess {
    private static final Pattern LABEL = Pattern.compile("metadata\\.labels\\['(.*)']");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final int PROBE_TIMEOUT_MS = 5_000;

    private final ControlPlane plane;
    private final Place place;
    private final PodVolumes volumes;
    private Manifest pod;
    private Process process;
    private int started;
    private int successCount;
    private long probeAtNanos = System.nanoTime();
    private boolean isReady;
    private boolean hasEnded;
    private boolean isStopping;

    /** Where the pod runs: its directory, that of all claims, the file with the cluster's names, and its address. */
    record Place(Path home, Path claims, Path hosts, String address) {}

    PodProcess(ControlPlane plane, Manifest pod, Place place) {
        this.plane = plane;
        this.pod = pod;
        this.place = place;
        this.volumes = new PodVolumes(plane, place.claims(), place.home());
    }

    /** Does what the pod's newest state calls for. Fails where a kubelet would restart or kill a container. */
    void advance(Manifest newest, PodVolumes.Sources sources) throws IOException, InterruptedException {
        pod = newest;
        if (pod.has("metadata.deletionTimestamp")) {
            stop();
        } else if (!hasEnded && volumes.update(pod, sources)) {
            boolean isAtLast = started == containers().size();
            if (process == null || (!process.isAlive() && process.exitValue() == 0 && !isAtLast)) {
                start(containers().get(started++));
            } else if (!process.isAlive()) {
                end();
            } else if (isAtLast && !isReady && succeeds("startupProbe") && hasSucceededOftenEnough()) {
                isReady = true;
                report("Running");
            }
        }
    }

    private boolean hasSucceededOftenEnough() {
        Manifest probe = containers().getLast().at("readinessProbe");
        if (!probe.has("successThreshold")) {
            return true;
        }
        if (System.nanoTime() - probeAtNanos >= 0) {
            probeAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(probe.text("periodSeconds")));
            successCount = succeeds("readinessProbe") ? successCount + 1 : 0;
        }
        return successCount >= Integer.parseInt(probe.text("successThreshold"));
    }

    private List<Manifest> containers() {
        List<Manifest> all = new ArrayList<>(pod.list("spec.initContainers"));
        all.addAll(pod.list("spec.containers"));
        return all;
    }

    private void start(Manifest container) throws IOException {
        volumes.mountFor(container);
        Map<String, String> variables = variables(container, place.hosts());
        List<String> command =
                new ArrayList<>(List.of(Shell.ROOT.resolve("bin/lograft").toString()));
        for (Manifest argument : container.list("args")) {
            command.add(volumes.relocated(VARIABLE.matcher(JsonTrees.text(argument.json()))
                    .replaceAll(reference -> Matcher.quoteReplacement(variables.get(reference.group(1))))));
        }
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(place.home().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        place.home().resolve("log").toFile()));
        builder.environment().putAll(variables);
        process = builder.start();
    }

    private Map<String, String> variables(Manifest container, Path hosts) {
        Map<String, String> variables = new HashMap<>();
        for (Manifest variable : container.list("env")) {
            String field = variable.text("valueFrom.fieldRef.fieldPath");
            Matcher label = LABEL.matcher(field);
            String value = label.matches() ? labels().get(label.group(1)) : pod.text(field) + variable.text("value");
            variables.put(variable.text("name"), volumes.relocated(value).replace("://:", "://" + address() + ":"));
        }
        Shell.asBuilt()
                .environment()
                .forEach((name, value) -> variables.merge(name, value, (own, added) -> own + " " + added));
        variables.merge("LOGRAFT_JAVA_OPTS", " -Djdk.net.hosts.file=" + hosts, String::concat);
        variables.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
        variables.put("KUBERNETES_SERVICE_PORT", Integer.toString(plane.port()));
        return variables;
    }

    /** As "kubectl exec" gives it, where localhost is the pod. */
    Shell shell() throws IOException {
        Path hosts = place.home().resolve("hosts");
        Files.writeString(
                hosts,
                address() + " localhost\n" + Files.readString(place.hosts()).replace(" localhost", ""));
        return new Shell(place.home(), variables(containers().getLast(), hosts));
    }

    private boolean succeeds(String probe) {
        Manifest container = containers().getLast();
        if (!container.has(probe)) {
            return true;
        }
        Manifest request = container.at(probe + ".httpGet");
        String port = container.list("ports").stream()
                .filter(named -> named.text("name").equals(request.text("port")))
                .findFirst()
                .orElseThrow()
                .text("containerPort");
        URI uri = URI.create("http://" + address() + ":" + port + request.text("path"));
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestProperty("Connection", "close");
            connection.setConnectTimeout(PROBE_TIMEOUT_MS);
            connection.setReadTimeout(PROBE_TIMEOUT_MS);
            int status = connection.getResponseCode();
            connection.disconnect();
            return status == HttpURLConnection.HTTP_OK;
        } catch (IOException notListeningYet) {
            return false;
        }
    }

    private void end() throws IOException, InterruptedException {
        if (!pod.text("spec.restartPolicy").equals("Never")) {
            throw new AssertionError(name() + " ended with status " + process.exitValue() + ":\n" + log());
        }
        hasEnded = true;
        isReady = false;
        report(process.exitValue() == 0 ? "Succeeded" : "Failed");
    }

    private void stop() throws IOException, InterruptedException {
        if (process == null || !process.isAlive()) {
            plane.send("DELETE", path(), """
                    {"gracePeriodSeconds": 0, "preconditions": {"uid": "%s"}}
                    """.formatted(pod.text("metadata.uid")));
        } else if (!isStopping) {
            isStopping = true;
            isReady = false;
            process.destroy();
            report("Running");
        } else if (Instant.now().isAfter(Instant.parse(pod.text("metadata.deletionTimestamp")))) {
            throw new AssertionError(name() + " did not stop within its grace period:\n" + log());
        }
    }

    private void report(String phase) throws IOException, InterruptedException {
        plane.call("PATCH", path() + "/status", """
                {"status": {"phase": "%s", "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
                """.formatted(phase, isReady ? "True" : "False", Instant.now()));
    }

    private String path() {
        return ControlPlane.CORE + "/pods/" + name();
    }

    /** Where a path in the running container is on this machine. */
    Path file(String path) {
        return Path.of(volumes.relocated(path));
    }

    String name() {
        return pod.name();
    }

    Map<String, String> labels() {
        return pod.texts("metadata.labels");
    }

    Manifest manifest() {
        return pod;
    }

    String address() {
        return place.address();
    }

    boolean isReady() {
        return isReady;
    }

    boolean isStopping() {
        return isStopping;
    }

    String log() throws IOException {
        Path log = place.home().resolve("log");
        return Files.exists(log) ? Files.readString(log) : "";
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
