package io.lograft.it;

import io.lograft.it.hosts.Commands;
import io.lograft.it.hosts.Hosts;
import io.lograft.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Brokers 1 to N, each a process of its own from the class path of the tests; the first three of them, or the only one,
 * vote. They run on this machine's loopback, or each on a host of its own. For {@code @RegisterExtension} on a field:
 * after the test all processes are killed, hosts are removed, and if the test failed, the end of the brokers' output is
 * printed. For one thread.
 */
public final class ClusterProcesses implements AfterEachCallback {
    /** The main class of a broker of versions 0.1.0 and 0.2.0, which had no jar for the command line. */
    private static final String EARLY_MAIN = "io.lograft.broker.app.BrokerMain";

    private static final String MAIN = "io.lograft.cli.broker.BrokerMain";

    /**
     * Most tests end before the optimising compiler has paid for its CPU time. Without it the JVM has a small code cache,
     * and by default collects the whole heap for each 7 MB of new code. On a busy machine that pause deposes a controller.
     */
    static final List<String> COMPILER_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-XX:SweeperThreshold=80");

    private static final Duration READY_MAX = Duration.ofMinutes(4);
    private static final Duration STOP_MAX = Duration.ofSeconds(40);
    private static final Duration THREAD_DUMP_MAX = Duration.ofSeconds(5);
    private static final int PROBE_MS = 2_000;
    private static final int TAIL_LINES = 60;
    private static final int VOTERS_MAX = 3;
    private static final int HOST_PORT = 7400;

    private final int count;
    private final boolean isOnHosts;
    private final Map<Integer, Process> processes = new HashMap<>();
    private final Set<Integer> deadIds = new HashSet<>();
    private Hosts hosts;
    private String sharedHost = "127.0.0.1";
    private Path directory;
    private int basePort;
    private List<String> settings = List.of();
    private boolean hasSpareDirectory;
    private boolean speaksKafka;
    private boolean hasRegistry;
    private OptionalInt openFilesMax = OptionalInt.empty();
    private int firstId = 1;
    private Optional<Path> javaHome = Optional.empty();
    private final Map<Integer, List<String>> classOptions = new HashMap<>();
    private final Map<Integer, List<String>> ownSettings = new HashMap<>();
    private final Map<Integer, Map<String, String>> environments = new HashMap<>();

    public ClusterProcesses(int count) {
        this(count, false);
    }

    private ClusterProcesses(int count, boolean isOnHosts) {
        this.count = count;
        this.isOnHosts = isOnHosts;
    }

    /** Brokers each on a host of its own. */
    public static ClusterProcesses onHosts(int count) {
        return new ClusterProcesses(count, true);
    }

    /** Starts all brokers with their files in this directory, and returns once they are ready. */
    public void start(Path root, String... moreSettings) throws IOException {
        startSome(ids(), root, moreSettings);
    }

    /** The same for some of them; the others join by {@link #restart}. */
    public void startSome(List<Integer> first, Path root, String... moreSettings) throws IOException {
        directory = root;
        if (isOnHosts) {
            hosts = Hosts.create(count);
        } else {
            basePort = FreePorts.forBrokers(count);
        }
        settings = List.of(moreSettings);
        restart(first);
    }

    public List<Integer> ids() {
        return IntStream.range(firstId, firstId + count).boxed().toList();
    }

    /** Those that were not {@linkplain #killForGood killed for good}, whether they run or not. */
    public List<Integer> remainingIds() {
        return ids().stream().filter(id -> !deadIds.contains(id)).toList();
    }

    /** The hosts that the brokers run on; fails where they run on loopback. */
    public Hosts hosts() {
        if (hosts == null) {
            throw new IllegalStateException("the brokers have no hosts of their own");
        }
        return hosts;
    }

    public boolean isOnHosts() {
        return isOnHosts;
    }

    /** Addresses of all brokers, for clients. */
    public String bootstrap() {
        return ids().stream().map(this::address).collect(Collectors.joining(","));
    }

    public String address(int id) {
        return host(id) + ":" + grpcPort(id);
    }

    private String host(int id) {
        return isOnHosts ? hosts.address(id) : sharedHost;
    }

    public int grpcPort(int id) {
        return isOnHosts ? HOST_PORT : basePort + 10 * (id - firstId);
    }

    /** Where a broker's partitions lie. */
    public Path logDirectory(int id) {
        return logDirectory(directory, id);
    }

    /** Where a broker's partitions will lie, for who has to prepare the directory before the start. */
    public static Path logDirectory(Path root, int id) {
        return home(root, id).resolve("log");
    }

    /** Has each broker use a second log directory. */
    public ClusterProcesses withSpareDirectories() {
        hasSpareDirectory = true;
        return this;
    }

    /** Counts the brokers from this number on, not from 1. */
    public ClusterProcesses numberedFrom(int id) {
        firstId = id;
        return this;
    }

    /** Has brokers without hosts of their own listen at this address of the machine, and not on loopback. */
    public ClusterProcesses listeningAt(String address) {
        sharedHost = address;
        return this;
    }

    /** Gives each broker a port for Kafka's protocol. */
    public ClusterProcesses withKafka() {
        speaksKafka = true;
        return this;
    }

    /** Gives each broker a port for the schema registry, unless it runs a released version. */
    public ClusterProcesses withRegistry() {
        hasRegistry = true;
        return this;
    }

    /** Without a scheme, as the port takes plaintext and TLS alike. */
    public String registryAddress(int id) {
        return host(id) + ":" + (grpcPort(id) + 4);
    }

    /** Brokers that start from now on run on this Java, not on that of the tests. */
    public void runOn(Path otherJavaHome) {
        javaHome = Optional.of(otherJavaHome);
    }

    /** The brokers run under this {@code ulimit -n}. */
    public ClusterProcesses withOpenFilesMax(int limit) {
        openFilesMax = OptionalInt.of(limit);
        return this;
    }

    /** Addresses of all brokers, for clients that speak Kafka's protocol. */
    public String kafkaBootstrap() {
        return ids().stream().map(this::kafkaAddress).collect(Collectors.joining(","));
    }

    /** Address of a broker, for clients that speak Kafka's protocol. */
    public String kafkaAddress(int id) {
        return host(id) + ":" + (grpcPort(id) + 3);
    }

    /** Has a broker run another version from its next start on. */
    public void use(int id, String classPath) {
        String main = classPath.contains("lograft-cli.jar") ? MAIN : EARLY_MAIN;
        classOptions.put(id, classPath.equals(todaysClassPath()) ? todaysBroker() : List.of("-cp", classPath, main));
    }

    /** Gives a broker settings of its own from its next start on. */
    public void configure(int id, String... own) {
        ownSettings.put(id, List.of(own));
    }

    /** Gives a broker these variables from its next start on. */
    public void surround(int id, Map<String, String> variables) {
        environments.put(id, variables);
    }

    /** The options {@code --set} that a broker is started with. */
    public List<String> sets(int id) {
        return arguments(id).stream().skip(1).toList();
    }

    public String httpAddress(int id) {
        return host(id) + ":" + (grpcPort(id) + 2);
    }

    /** The second log directory of a broker. */
    public static Path spareDirectory(Path root, int id) {
        return home(root, id).resolve("log-2");
    }

    /** Where all files of a broker lie. */
    public static Path home(Path root, int id) {
        return root.resolve("broker-" + id);
    }

    /** Where a voter's metadata lie. */
    public Path metadataDirectory(int id) {
        return home(directory, id).resolve("metadata");
    }

    /** Kills processes all at once, without warning. Their page caches stay, unlike in a power cut. */
    public void kill(Collection<Integer> ids) {
        ids.forEach(id -> processes.get(id).destroyForcibly());
        ids.forEach(id -> awaitEnd(id, Duration.ofSeconds(20)));
    }

    /** Kills a broker that will not be started again. */
    public void killForGood(int id) {
        kill(List.of(id));
        deadIds.add(id);
    }

    /** Tells processes to stop (SIGTERM), and returns once they have. */
    public void stop(Collection<Integer> ids) {
        ids.forEach(id -> processes.get(id).destroy());
        ids.forEach(id -> awaitEnd(id, STOP_MAX));
    }

    /** Makes a process stand still (SIGSTOP). */
    public void pause(int id) {
        Commands.run("kill", "-STOP", Long.toString(processes.get(id).pid()));
    }

    /** Makes a process that stands still go on (SIGCONT). */
    public void resume(int id) {
        Commands.run("kill", "-CONT", Long.toString(processes.get(id).pid()));
    }

    /** Starts brokers that were killed or stopped, and returns once they are ready. */
    public void restart(Collection<Integer> ids) {
        launch(ids);
        awaitReady(ids);
    }

    /** Starts brokers that were killed or stopped. */
    public void launch(Collection<Integer> ids) {
        ids.forEach(this::launch);
    }

    /** Deletes a stopped broker's partitions, as a new disk in place of a broken one would have none. */
    public void wipeLogs(int id) {
        deleteTree(logDirectory(id));
    }

    public static void deleteTree(Path root) {
        try (Stream<Path> files = Files.walk(root)) {
            files.sorted((left, right) -> right.compareTo(left)).forEach(ClusterProcesses::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isAlive(int id) {
        return processes.get(id).isAlive();
    }

    /** The exit status of a broker that ends by itself. */
    public int awaitExit(int id, Duration timeout) {
        awaitEnd(id, timeout);
        return processes.get(id).exitValue();
    }

    /** The class path of the tests, which has the broker as it was just built. */
    public static String todaysClassPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** The command line of a broker's JVM. */
    public static List<String> command(List<String> arguments) {
        return command(todaysBroker(), arguments);
    }

    /** Where the classes of today's broker are, and its main class. */
    private static List<String> todaysBroker() {
        List<String> words = new ArrayList<>(StartCaches.brokerClasses());
        words.add(MAIN);
        return words;
    }

    private static List<String> command(List<String> classes, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Dio.netty.jfr.enabled=false",
                "-Dio.netty.leakDetection.level=disabled",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MetaspaceSize=128m",
                "-Xmx256m"));
        command.addAll(COMPILER_OPTIONS);
        command.addAll(classes);
        command.addAll(arguments);
        return command;
    }

    private List<String> arguments(int id) {
        String voters = ids().stream()
                .limit(count < VOTERS_MAX ? 1 : VOTERS_MAX)
                .map(voter -> voter + "@" + host(voter) + ":" + (grpcPort(voter) + 1))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of("start"));
        List<String> schemes = speaksKafka ? List.of("grpc", "raft", "http", "kafka") : List.of("grpc", "raft", "http");
        String listeners = schemes.stream()
                .map(scheme -> scheme + "://" + host(id) + ":" + (grpcPort(id) + schemes.indexOf(scheme)))
                .collect(Collectors.joining(","));
        boolean isTodays = classOptions.getOrDefault(id, todaysBroker()).equals(todaysBroker());
        boolean servesSchemas = hasRegistry && isTodays;
        Stream<String> own = Stream.of(
                "broker.id=" + id,
                "listeners=" + listeners + (servesSchemas ? ",registry://" + registryAddress(id) : ""),
                "metadata.voters=" + voters,
                "metadata.dir=" + metadataDirectory(id),
                "log.dirs=" + logDirectory(id) + (hasSpareDirectory ? "," + spareDirectory(directory, id) : ""));
        // The disk of this machine may be well filled, and replicas must still move.
        Stream<String> anyDisk = isTodays ? Stream.of("balance.disk.max.percent=100") : Stream.empty();
        Stream.of(own, anyDisk, settings.stream(), ownSettings.getOrDefault(id, List.of()).stream())
                .flatMap(part -> part)
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return arguments;
    }

    private void launch(int id) {
        try {
            Files.createDirectories(home(directory, id));
            List<String> command = new ArrayList<>(isOnHosts ? hosts.prefix(id) : List.of());
            openFilesMax.ifPresent(
                    limit -> command.addAll(List.of("sh", "-c", "ulimit -n " + limit + " && exec \"$@\"", "sh")));
            int program = command.size();
            command.addAll(command(classOptions.getOrDefault(id, todaysBroker()), arguments(id)));
            javaHome.ifPresent(
                    java -> command.set(program, java.resolve("bin/java").toString()));
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output(id).toFile()));
            builder.environment().keySet().removeIf(name -> name.startsWith("LOGRAFT_"));
            if (isOnHosts) {
                builder.environment().put("LOGRAFT_SECURITY_MODE", "open");
            }
            builder.environment().putAll(environments.getOrDefault(id, Map.of()));
            processes.put(id, builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns once these brokers say that they are ready. */
    public void awaitReady(Collection<Integer> ids) {
        for (int id : ids) {
            Eventually.holds(
                    READY_MAX, () -> "broker " + id + " is ready; it said\n" + tail(id), () -> isReadyOrFail(id));
        }
    }

    /** True where all brokers say that they are ready. */
    public boolean areReady() throws IOException {
        for (int id : ids()) {
            if (!isReadyOrFail(id)) {
                return false;
            }
        }
        return true;
    }

    private boolean isReadyOrFail(int id) throws IOException {
        if (!isAlive(id)) {
            throw new AssertionError("broker " + id + " exited during startup; it said\n" + tail(id));
        }
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + httpAddress(id) + "/readyz").toURL().openConnection();
        connection.setConnectTimeout(PROBE_MS);
        connection.setReadTimeout(PROBE_MS);
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } finally {
            connection.disconnect();
        }
    }

    private void awaitEnd(int id, Duration timeout) {
        try {
            if (!processes.get(id).waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError("broker " + id + " still runs after " + timeout + "; it said\n" + tail(id)
                        + "\n and its threads\n" + threads(id));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Where the threads of a broker are, which a JVM prints on SIGQUIT. */
    private String threads(int id) {
        int before = said(id).length();
        Commands.run("kill", "-QUIT", Long.toString(processes.get(id).pid()));
        Eventually.holds(
                THREAD_DUMP_MAX,
                () -> "broker " + id + " has printed its threads; it said\n" + tail(id),
                () -> said(id).indexOf("JNI global refs", before) >= 0);
        return said(id).substring(before);
    }

    /** The last lines that a broker has printed. */
    public String tail(int id) {
        try {
            List<String> lines = Files.readAllLines(output(id));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "(its output cannot be read: " + e + ")";
        }
    }

    /** All that a broker has printed. */
    public String said(int id) {
        try {
            return Files.readString(output(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path output(int id) {
        return home(directory, id).resolve("broker.out");
    }

    private static void delete(Path path) {
        try {
            Files.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        try {
            showOutputIfFailed(context);
        } finally {
            end();
        }
    }

    public void showOutputIfFailed(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            processes.keySet().forEach(id -> System.err.println("---- broker " + id + " said at last\n" + tail(id)));
        }
    }

    /** Kills what still runs, and removes the hosts. */
    public void end() {
        try {
            processes.values().forEach(Process::destroyForcibly);
            processes.keySet().forEach(id -> awaitEnd(id, Duration.ofSeconds(20)));
            processes.clear();
        } finally {
            if (hosts != null) {
                hosts.close();
                hosts = null;
            }
        }
    }
}
