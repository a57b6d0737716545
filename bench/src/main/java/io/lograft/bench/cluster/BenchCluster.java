package io.lograft.bench.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts, stops and injects faults into the broker processes of one benchmark cluster, on loopback. Brokers have the
 * ids 1 to N. Subclasses supply Kafka's or Lograft's configuration and commands.
 */
public abstract class BenchCluster implements Closeable {
    static final String HOST = "127.0.0.1";
    private static final Duration LINK_DELAY = Duration.ofMillis(1);
    private static final Pattern PARTITION_SUFFIX = Pattern.compile("-\\d+(\\..*-delete)?$");

    final BenchEnvironment workbench;
    final BenchClusterSpec shape;
    final Path directory;

    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
    private final List<DelayingTcpProxy> relays = new ArrayList<>();
    private final Set<String> fixtures = ConcurrentHashMap.newKeySet();
    private BenchTopicAdmin topics;
    private long launchNs;

    /** A fault of a broker's simulated cloud volume. It lasts while a file exists, whose name is in the variable. */
    public enum DiskFault {
        /** Each fsync takes 200 ms more. */
        SLOW("SLOW_DISK_SICK"),

        /** No fsync ends during 200 ms of each second. */
        STALLING("SLOW_DISK_STALLS");

        private final String variable;

        DiskFault(String variable) {
            this.variable = variable;
        }
    }

    BenchCluster(BenchEnvironment workbench, BenchClusterSpec shape, String name) throws IOException {
        this.workbench = workbench;
        this.shape = shape;
        directory = workbench.newDirectory(name);
    }

    /** Writes a broker's files, before its first start. */
    abstract void configure(int id) throws Exception;

    abstract List<String> command(int id);

    abstract String voterAddress(int id) throws IOException;

    /** Returns the topic settings that choose one of Lograft's flush modes. Kafka keeps its default. */
    public abstract Map<String, String> flushModeSettings(String mode);

    /** Returns the command of a script such as {@code kafka-topics.sh}, for which Kafka runs this class of its tools. */
    public abstract List<String> script(String name, String kafkaClass);

    /** Returns the addresses at which Kafka's clients sign in with a password. */
    public abstract String saslAddresses() throws IOException;

    /** Starts all brokers, and returns when they serve. */
    public final void start() throws Exception {
        if (hasTls()) {
            createCertificates();
        }
        for (int id : ids()) {
            configure(id);
        }
        topics = new BenchTopicAdmin(kafkaClientSettings(), shape);
        launchNs = System.nanoTime();
        repair();
    }

    /** The time since the brokers were first launched, which was after their files had been prepared. */
    public final Duration age() {
        return Duration.ofNanos(System.nanoTime() - launchNs);
    }

    /** Returns true only for the first call with this name. Its caller then creates what later cases share. */
    public final boolean claimFixture(String name) {
        return fixtures.add(name);
    }

    /** Both systems get their certificates from Lograft's command, so their keys are of the same kind. */
    private void createCertificates() throws IOException, InterruptedException {
        String brokers = ids().stream().map(id -> id + "@" + HOST).collect(Collectors.joining(","));
        workbench.run(
                workbench.source("bin/lograft"),
                "security",
                "init",
                "--dir",
                adminFiles().toString(),
                "--brokers",
                brokers);
    }

    /** Ends all faults and starts the brokers that do not run. Returns when every replica is in sync. */
    public final void repair() throws Exception {
        for (int id : ids()) {
            for (DiskFault fault : DiskFault.values()) {
                Files.deleteIfExists(faultFile(id, fault));
            }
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
                    "1000"));
            for (DiskFault fault : DiskFault.values()) {
                environment.put(fault.variable, faultFile(id, fault).toString());
            }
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

    /** Waits until the running brokers have removed the folders of these deleted topics, which may hold gigabytes. */
    public final void awaitDeletionOf(Set<String> deleted) throws Exception {
        for (int id : ids()) {
            BenchWait.await(
                    "broker " + id + " has removed the files of the deleted topics",
                    () -> !processes.get(id).isAlive() || !hasFolderOf(id, deleted));
        }
    }

    /** Both systems rename a partition's folder to end in {@code -delete} before they remove it. */
    private boolean hasFolderOf(int id, Set<String> deleted) throws IOException {
        try (Stream<Path> folders = Files.list(logDirectory(id))) {
            return folders.anyMatch(folder -> deleted.contains(
                    PARTITION_SUFFIX.matcher(folder.getFileName().toString()).replaceFirst("")));
        }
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

    /** Gives a broker's cloud volume a fault, until the cluster is repaired. */
    public final void inject(int id, DiskFault fault) throws IOException {
        Files.createFile(faultFile(id, fault));
    }

    /** Returns what Kafka's clients need to connect: the addresses, and with TLS the certificates. */
    public final Map<String, Object> kafkaClientSettings() throws IOException {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", kafkaAddresses()));
        if (hasTls()) {
            Properties tls = new Properties();
            tls.load(new StringReader(Files.readString(adminFiles().resolve("client.properties"))));
            tls.stringPropertyNames().forEach(name -> settings.put(name, tls.getProperty(name)));
        }
        return settings;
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

    final Path logDirectory(int id) {
        return directory.resolve("log-" + id);
    }

    final Path settingsFile(int id) {
        return directory.resolve(id + ".properties");
    }

    final boolean hasTls() {
        return shape.security() != BenchClusterSpec.Security.PLAINTEXT;
    }

    /** The directory with the CA's certificate, and with the certificate of the user that all clients are. */
    final Path adminFiles() {
        return directory.resolve("security");
    }

    final Path certificateFiles(int id) {
        return adminFiles().resolve("broker-" + id);
    }

    private Path faultFile(int id, DiskFault fault) {
        return directory.resolve(id + "." + fault);
    }

    private boolean isCloud() {
        return shape.hardware() == BenchClusterSpec.Hardware.CLOUD;
    }

    @Override
    public void close() throws IOException {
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
