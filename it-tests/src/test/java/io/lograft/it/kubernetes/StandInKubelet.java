package io.lograft.it.kubernetes;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Does the work of a scheduler and of three nodes, one in each zone. Every pod gets a new address, as in a real cluster.
 * Safe for use by several threads.
 */
final class StandInKubelet implements AutoCloseable {
    private static final int NODES = 3;
    private static final long PAUSE_MS = 500;
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private final ControlPlane plane;
    private final Path directory;
    private final ServiceNames names;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, PodProcess> byUid = new LinkedHashMap<>();
    private final List<PodProcess> everRun = new ArrayList<>();
    private final List<String> stops = new ArrayList<>();
    private Throwable failure;

    StandInKubelet(ControlPlane plane, Path directory) {
        this.plane = plane;
        this.directory = directory;
        this.names = new ServiceNames(directory.resolve("inside.hosts"), directory.resolve("outside.hosts"));
    }

    void start() throws IOException, InterruptedException {
        // The first call makes the start-up caches. That can take minutes, which must not count as a pod's start.
        var _ = Shell.asBuilt();
        for (int node = 0; node < NODES; node++) {
            plane.call("POST", "/api/v1/nodes", """
                    {"metadata": {"name": "node-%d", "labels": {"topology.kubernetes.io/zone": "zone-%d"}}}
                    """.formatted(node, node));
        }
        thread.scheduleWithFixedDelay(this::turn, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized void turn() {
        try {
            if (failure == null) {
                runPods();
            }
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            failure = e; // The test's thread throws it.
        }
    }

    private void runPods() throws IOException, InterruptedException {
        List<Manifest> pods = plane.all("pods");
        PodVolumes.Sources sources =
                new PodVolumes.Sources(plane.all("secrets?labelSelector=owner!%3Dhelm"), plane.all("configmaps"));
        Set<String> gone = new HashSet<>(byUid.keySet());
        for (Manifest pod : pods) {
            String uid = pod.text("metadata.uid");
            gone.remove(uid);
            if (!pod.has("spec.nodeName")) {
                schedule(pod);
                continue;
            }
            if (!byUid.containsKey(uid)) {
                byUid.put(uid, admit(pod));
            }
            PodProcess process = byUid.get(uid);
            boolean wasStopping = process.isStopping();
            process.advance(pod, sources);
            if (process.isStopping() && !wasStopping) {
                stops.add(pod.name() + " beside " + readyBrokers() + " ready");
            }
        }
        gone.forEach(uid -> byUid.remove(uid).kill());
        names.publish(plane.all("services"), byUid.values());
    }

    private void schedule(Manifest pod) throws IOException, InterruptedException {
        int index = Integer.parseInt(pod.texts("metadata.labels").getOrDefault("apps.kubernetes.io/pod-index", "0"));
        plane.call("POST", ControlPlane.CORE + "/pods/" + pod.name() + "/binding", """
                {"metadata": {"name": "%s"}, "target": {"name": "node-%d"}}
                """.formatted(
                        pod.name(), index % NODES));
    }

    private PodProcess admit(Manifest pod) throws IOException {
        int number = everRun.size() + 1;
        Path home = Files.createDirectories(directory.resolve(number + "-" + pod.name()));
        PodProcess process = new PodProcess(
                plane,
                pod,
                new PodProcess.Place(home, directory.resolve("claims"), names.inside(), "127.77.0." + number));
        everRun.add(process);
        return process;
    }

    private long readyBrokers() {
        return byUid.values().stream()
                .filter(pod -> pod.isReady() && pod.manifest().has("spec.subdomain"))
                .count();
    }

    ServiceNames names() {
        return names;
    }

    /** The pods that were stopped so far, each with the number of other brokers that were ready then. */
    synchronized List<String> stops() {
        return List.copyOf(stops);
    }

    synchronized Path file(String pod, String path) {
        return newest(pod).file(path);
    }

    /** The output of the newest pod whose name begins like this. */
    synchronized String log(String prefix) throws IOException {
        return newest(prefix).log();
    }

    /** Runs a program of bin/ in a pod. The command line is split at spaces. */
    Shell.Result exec(String pod, String commandLine) throws IOException, InterruptedException {
        return exec(pod, commandLine, "");
    }

    /** Runs a program of bin/ in a pod, with this standard input. The command line is split at spaces. */
    Shell.Result exec(String pod, String commandLine, String input) throws IOException, InterruptedException {
        Shell shell;
        synchronized (this) {
            shell = newest(pod).shell();
        }
        String[] command = commandLine.split(" ", -1);
        command[0] = Shell.ROOT.resolve("bin").resolve(command[0]).toString();
        return shell.run(input, WAIT_MAX, command);
    }

    private PodProcess newest(String prefix) {
        return everRun.reversed().stream()
                .filter(pod -> pod.name().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    /** Waits for a condition, and fails at once if a pod has. */
    void await(String what, Callable<Boolean> condition) {
        Eventually.holds(WAIT_MAX, what, () -> {
            check();
            return condition.call();
        });
    }

    synchronized void check() {
        if (failure != null) {
            throw new AssertionError(failure.getMessage(), failure);
        }
    }

    @Override
    public void close() {
        thread.close();
        synchronized (this) {
            everRun.forEach(PodProcess::kill);
        }
    }
}
