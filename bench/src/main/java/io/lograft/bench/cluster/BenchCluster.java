package io.lograft.bench.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Starts, stops and injects faults into the broker processes of one benchmark cluster, on loopback. Brokers have the
 * ids 1 to N. Subclasses supply Kafka's or Lograft's configuration and commands.
 */
public abstract class BenchCluster implements Closeable {
    static final String HOST = "127.0.0.1";
    private static final Duration LINK_DELAY = Duration.ofMillis(1);

    final BenchEnvironment workbench;
    final BenchClusterSpec shape;
    final Path directory;

    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final List<DelayingTcpProxy> relays = new ArrayList<>();
    private BenchTopicAdmin topics;

    BenchCluster(BenchEnvironment workbench, BenchClusterSpec shape, String name) throws IOException {
        this.workbench = workbench;
        this.shape = shape;
        directory = workbench.newDirectory(name);
    }

    /** Writes a broker's files, before its first start. */
    abstract void configure(int id) throws Exception;

    abstract List<String> command(int id);

    abstract String voterAddress(int id) throws IOException;

    /** Starts all brokers, and returns when they serve. */
    public final void start() throws Exception {
        for (int id : ids()) {
            configure(id);
        }
        topics = new BenchTopicAdmin(kafkaAddresses(), shape);
        repair();
    }

    /** Ends all faults and starts the brokers that do not run. Returns when every replica is in sync. */
    public final void repair() throws Exception {
        for (int id : ids()) {
            Files.deleteIfExists(sickFile(id));
            if (!processes.containsKey(id) || !processes.get(id).isAlive()) {
                processes.put(id, workbench.start(directory.getFileName() + "-" + id, environment(id), command(id)));
            }
        }
        for (int id : ids()) {
            BenchWait.await(
                    "broker " + id + " listens", () -> BenchEnvironment.listens(processes.get(id), port("kafka", id)));
        }
        topics.awaitInSync();
    }

    private Map<String, String> environment(int id) throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>();
        environment.put("LOGRAFT_HEAP_OPTS", System.getenv().getOrDefault("LOGRAFT_HEAP_OPTS", "-Xms32m -Xmx1g"));
        if (isCloud()) {
            environment.putAll(Map.of(
                    "LD_PRELOAD",
                    workbench.slowDiskLibrary().toString(),
                    "SLOW_DISK_IOPS",
                    "3000",
                    "SLOW_DISK_MICROS",
                    "1000",
                    "SLOW_DISK_SICK",
                    sickFile(id).toString()));
        }
        return environment;
    }

    public final List<Integer> ids() {
        return IntStream.rangeClosed(1, shape.brokers()).boxed().toList();
    }

    public final BenchTopicAdmin topics() {
        return topics;
    }

    public final Path directory() {
        return directory;
    }

    public final List<Long> pids() {
        return processes.values().stream()
                .filter(Process::isAlive)
                .map(Process::pid)
                .toList();
    }

    public final void kill(int id) {
        processes.get(id).destroyForcibly().onExit().join();
    }

    /** Shuts a broker down cleanly. */
    public final void stop(int id) throws InterruptedException {
        processes.get(id).destroy();
        processes.get(id).waitFor();
    }

    /** Sends a signal such as STOP. */
    public final void signal(int id, String name) throws IOException, InterruptedException {
        workbench.run("sh", "-c", "kill -" + name + " " + processes.get(id).pid());
    }

    /** Adds 200 ms to each fsync of a broker on a cloud volume, until the cluster is repaired. */
    public final void slowDown(int id) throws IOException {
        Files.createFile(sickFile(id));
    }

    public final String kafkaAddresses() throws IOException {
        return addresses("kafka");
    }

    final String addresses(String listener) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (int id : ids()) {
            addresses.add(advertised(listener, id));
        }
        return String.join(",", addresses);
    }

    /** The quorum's voters, which reach each other without a delay. */
    final String voters() throws IOException {
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= shape.replicas(); id++) {
            voters.add(id + "@" + voterAddress(id));
        }
        return String.join(",", voters);
    }

    final String bound(String listener, int id) throws IOException {
        return HOST + ":" + port(listener, id);
    }

    /** Where clients and other brokers reach a listener. In the cloud, that is a relay. */
    final String advertised(String listener, int id) throws IOException {
        if (!isCloud()) {
            return bound(listener, id);
        }
        String relay = listener + " relay";
        if (!ports.containsKey(relay + id)) {
            relays.add(new DelayingTcpProxy(port(relay, id), port(listener, id), LINK_DELAY));
        }
        return bound(relay, id);
    }

    final int port(String listener, int id) throws IOException {
        if (!ports.containsKey(listener + id)) {
            ports.put(listener + id, workbench.freePort());
        }
        return ports.get(listener + id);
    }

    final Path settingsFile(int id) {
        return directory.resolve(id + ".properties");
    }

    private Path sickFile(int id) {
        return directory.resolve(id + ".sick");
    }

    private boolean isCloud() {
        return shape.hardware() == BenchClusterSpec.Hardware.CLOUD;
    }

    @Override
    public final void close() throws IOException {
        if (topics != null) {
            topics.close();
        }
        processes.keySet().forEach(this::kill);
        for (DelayingTcpProxy relay : relays) {
            relay.close();
        }
        BenchEnvironment.delete(directory);
    }
}
