package io.lograft.cli.local;

import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.process.OsProcessState;
import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.RemoteStoragePlace;
import io.lograft.cli.broker.BrokerLauncher;
import io.lograft.cli.local.LocalClusterLayout.OptionalListener;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.Credentials;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A cluster that the CLI runs on this machine, with one process for each broker. Later CLI commands find the processes
 * through the files in the cluster's directory. Not thread-safe.
 */
public final class LocalCluster {
    private static final String STATE_FILE = "cluster.properties";
    private static final String KAFKA_PORT = "kafka.port";
    private static final String USED_KAFKA_PORT = "kafka.port.used";
    private static final String USED_LISTENERS = "listeners.used";
    private static final long POLL_MS = 20;
    private static final long READY_POLL_MS = 50;
    private static final Duration PROGRESS_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final int ERROR_LINES = 5;
    private static final int TRACE_LINES = 300;

    private static final String CAUSE = "Caused by: ";

    /** The state of a broker's process. */
    public enum BrokerState {
        READY,
        STARTING,
        STOPPED
    }

    /**
     * One broker of the cluster, as {@code local status} shows it.
     *
     * @param pid number of its process, -1 for none
     * @param address where clients reach it
     * @param memoryBytes resident memory, -1 where not known
     */
    public record BrokerStatus(int brokerId, BrokerState state, long pid, String address, long memoryBytes) {}

    /** Has the Kafka ports that were asked for. */
    private final LocalClusterLayout layout;
    /** Those of the last start of all brokers. */
    private LocalListeners listeners;

    private LocalCluster(LocalClusterLayout layout, LocalListeners listeners) {
        this.layout = layout;
        this.listeners = listeners;
    }

    /**
     * The cluster in a directory, as it was created; where there is none, a new one, which is on disk once it was
     * started.
     *
     * @param brokerCount number of brokers, 0 for the present number or, where there is no cluster yet, 3
     * @param port gRPC port of broker 1, 0 for the present one or 7400
     */
    public static LocalCluster openOrCreate(Path directory, int brokerCount, int port) throws IOException {
        return openOrCreate(directory, brokerCount, port, OptionalInt.empty());
    }

    /**
     * Opens or creates a cluster with this Kafka port for broker 1: 0 for none, or empty for the current or default
     * one.
     */
    public static LocalCluster openOrCreate(Path directory, int brokerCount, int port, OptionalInt kafkaPort)
            throws IOException {
        Optional<LocalCluster> existing = find(directory);
        if (existing.isPresent()) {
            existing.get().checkIs(brokerCount, port);
            LocalClusterLayout present = existing.get().layout;
            return kafkaPort.isEmpty()
                    ? existing.get()
                    : new LocalCluster(
                            layout(
                                    directory,
                                    present.brokerCount(),
                                    present.ports().base(),
                                    kafkaPort.getAsInt()),
                            existing.get().listeners);
        }
        LocalClusterLayout layout = layout(
                directory,
                brokerCount == 0 ? 3 : brokerCount,
                port == 0 ? 7400 : port,
                kafkaPort.orElse(LocalClusterPorts.DEFAULT_KAFKA_BASE));
        return new LocalCluster(layout, LocalListeners.usual(layout));
    }

    /** The cluster in a directory; fails where there is none, or one at another port. */
    public static LocalCluster open(Path directory, int port) throws IOException {
        LocalCluster cluster = find(directory)
                .orElseThrow(() -> new CliFailure(
                        "UNKNOWN_CLUSTER",
                        directory + " holds no local cluster; \""
                                + ShellCommand.lograft("local start").option("--dir", directory) + "\" creates one"));
        cluster.checkIs(0, port);
        return cluster;
    }

    private static Optional<LocalCluster> find(Path directory) throws IOException {
        Path file = directory.resolve(STATE_FILE);
        Properties properties = new Properties();
        try (var reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        try {
            int brokerCount = Integer.parseInt(properties.getProperty("brokers", ""));
            int port = Integer.parseInt(properties.getProperty("port", ""));
            String kafkaPort =
                    properties.getProperty(KAFKA_PORT, Integer.toString(LocalClusterPorts.DEFAULT_KAFKA_BASE));
            // Versions up to 0.7.0 did not record what they used.
            LocalListeners used = LocalListeners.usual(layout(
                    directory,
                    brokerCount,
                    port,
                    Integer.parseInt(properties.getProperty(USED_KAFKA_PORT, kafkaPort))));
            return Optional.of(new LocalCluster(
                    layout(directory, brokerCount, port, Integer.parseInt(kafkaPort)),
                    properties.containsKey(USED_LISTENERS)
                            ? used.only(properties.getProperty(USED_LISTENERS))
                            : used.onlyConfigured()));
        } catch (NumberFormatException e) {
            throw new CliFailure("STORAGE_ERROR", file + " is damaged: " + e.getMessage());
        }
    }

    private static LocalClusterLayout layout(Path directory, int brokerCount, int port, int kafkaPort) {
        try {
            return new LocalClusterLayout(
                    directory.toAbsolutePath().normalize(), new LocalClusterPorts(port, kafkaPort), brokerCount);
        } catch (IllegalArgumentException e) {
            throw new CliFailure("INVALID_CONFIG", e.getMessage());
        }
    }

    private void checkIs(int brokerCount, int port) {
        if (brokerCount != 0 && brokerCount != layout.brokerCount()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has " + Amount.of(layout.brokerCount(), "broker")
                            + ", not " + brokerCount + "; use another --dir, or delete the directory");
        }
        if (port != 0 && port != layout.ports().base()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has port "
                            + layout.ports().base() + ", not " + port + "; use another --dir, or delete the directory");
        }
    }

    public int brokerCount() {
        return layout.brokerCount();
    }

    /** Addresses of all brokers, for {@code --bootstrap}. */
    public String bootstrap() {
        return layout.bootstrap();
    }

    /** Where clients reach one broker. */
    public String address(int brokerId) {
        return layout.address(brokerId);
    }

    /**
     * Where clients that speak Kafka's protocol reach the brokers, for {@code bootstrap.servers}; empty for nowhere.
     */
    public Optional<String> kafkaBootstrap() {
        return joined("", OptionalListener.KAFKA);
    }

    /** The URLs of the brokers' schema registry, for {@code schema.registry.url}; empty for none. */
    public Optional<String> registryUrls() {
        return joined(httpScheme(), OptionalListener.REGISTRY);
    }

    /** The URLs at which the brokers serve records over plain HTTP; empty for none. */
    public Optional<String> restUrls() {
        return joined(httpScheme(), OptionalListener.REST);
    }

    private String httpScheme() {
        return layout.security().exists() ? "https://" : "http://";
    }

    private Optional<String> joined(String prefix, OptionalListener listener) {
        return listeners.addresses(listener).stream()
                .map(address -> prefix + address)
                .reduce((first, next) -> first + "," + next);
    }

    /** Says which listeners {@link #start} has moved or left out, because other programs use their ports. */
    public List<String> portNotes() {
        return listeners.notes();
    }

    /**
     * Starts the stopped brokers, waits until all brokers are ready, and returns the ids of those it started.
     *
     * @param timeout how long to wait while no broker makes progress
     */
    public List<Integer> start(Duration timeout) throws IOException, InterruptedException {
        List<Integer> started = new ArrayList<>();
        for (int id : layout.brokerIds()) {
            if (process(id).isEmpty()) {
                started.add(id);
            }
        }
        if (started.size() == layout.brokerCount()) {
            listeners = LocalListeners.choose(layout, ReadyProbe::isTaken);
        } else if (isKafkaPortNamed()
                && !layout.ports().kafka(1).equals(listeners.layout().ports().kafka(1))) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running with other Kafka ports; run \"lograft local stop\" first");
        }
        started.forEach(this::checkPorts);
        // The state is written after the port checks, so a refused start can be retried with another --port.
        Files.createDirectories(layout.directory());
        Files.write(
                layout.directory().resolve(STATE_FILE),
                List.of(
                        "brokers=" + layout.brokerCount(),
                        "port=" + layout.ports().base(),
                        KAFKA_PORT + "=" + layout.ports().kafkaBase(),
                        USED_KAFKA_PORT + "=" + listeners.layout().ports().kafkaBase(),
                        USED_LISTENERS + "=" + listeners.schemes()));
        for (int id : started) {
            launch(id);
        }
        awaitReady(layout.brokerIds(), timeout);
        return started;
    }

    /** Stops the brokers in an orderly way, and kills those that have not stopped in time. */
    public List<Integer> stop(Duration timeout) throws IOException, InterruptedException {
        Map<Integer, ProcessHandle> running = new LinkedHashMap<>();
        for (int id : layout.brokerIds()) {
            process(id).ifPresent(process -> running.put(id, process));
        }
        running.values().forEach(LocalProcessKiller::terminate);
        long deadline = System.nanoTime() + timeout.toNanos();
        for (int id : running.keySet()) {
            awaitEnd(id, running.get(id), Duration.ofNanos(deadline - System.nanoTime()));
        }
        return List.copyOf(running.keySet());
    }

    /** Kills a broker with SIGKILL, and returns its process id. */
    public long kill(int brokerId) throws IOException, InterruptedException {
        ProcessHandle process = process(checked(brokerId))
                .orElseThrow(() -> new CliFailure("UNAVAILABLE", "broker " + brokerId + " does not run"));
        LocalProcessKiller.kill(process);
        awaitEnd(brokerId, process, Duration.ofSeconds(10));
        return process.pid();
    }

    /** Stops a broker in an orderly way, if it runs, and kills it if it has not stopped in time. */
    public void stop(int brokerId, Duration timeout) throws IOException, InterruptedException {
        Optional<ProcessHandle> process = process(checked(brokerId));
        if (process.isPresent()) {
            LocalProcessKiller.terminate(process.get());
            awaitEnd(brokerId, process.get(), timeout);
        }
    }

    /** Stops a broker in an orderly way, if it runs, starts it, and returns once it is ready. */
    public void restart(int brokerId, Duration timeout) throws IOException, InterruptedException {
        stop(brokerId, timeout);
        launch(brokerId);
        awaitReady(List.of(brokerId), timeout);
    }

    /** The current state of each broker. */
    public List<BrokerStatus> status() throws IOException {
        List<BrokerStatus> all = new ArrayList<>();
        for (int id : layout.brokerIds()) {
            long pid = process(id).map(ProcessHandle::pid).orElse(-1L);
            BrokerState state = BrokerState.STOPPED;
            if (pid >= 0) {
                state = ReadyProbe.isReady(layout.ports().http(id)) ? BrokerState.READY : BrokerState.STARTING;
            }
            all.add(new BrokerStatus(
                    id, state, pid, layout.address(id), pid < 0 ? -1 : ProcessMemory.residentBytes(pid)));
        }
        return all;
    }

    /** Enables security for all later starts by creating the certificates, unless they exist. */
    void secure() throws IOException {
        if (security().isPresent()) {
            return;
        }
        if (status().stream().anyMatch(broker -> broker.state() != BrokerState.STOPPED)) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running without security; run \"lograft local stop\" first");
        }
        layout.security()
                .create(
                        layout.brokerIds().stream().collect(Collectors.toMap(id -> id, id -> List.of())),
                        CertificateAuthorityDirectory.VALIDITY);
    }

    /** The administrator's files; empty for an open cluster. */
    Optional<Path> security() {
        return Optional.of(layout.security())
                .filter(CertificateAuthorityDirectory::exists)
                .map(CertificateAuthorityDirectory::root);
    }

    /** Returns the administrator's credentials. */
    public Credentials credentials() {
        return security().map(Credentials::of).orElseGet(Credentials::none);
    }

    private int checked(int brokerId) {
        if (brokerId < 1 || brokerId > layout.brokerCount()) {
            throw new CliFailure(
                    "UNKNOWN_BROKER",
                    "there is no broker " + brokerId + "; the cluster in " + layout.directory() + " has brokers 1 to "
                            + layout.brokerCount());
        }
        return brokerId;
    }

    /** Finds the process that this class has started, or else one that was started by hand with the broker's files. */
    private Optional<ProcessHandle> process(int brokerId) throws IOException {
        Optional<ProcessHandle> launched = launchedProcess(brokerId);
        return launched.isPresent() ? launched : BrokerDirectoryLayout.runningProcessOf(layout.logDirectory(brokerId));
    }

    private Optional<ProcessHandle> launchedProcess(int brokerId) throws IOException {
        try {
            return ProcessIdentity.parse(Files.readString(layout.processFile(brokerId)))
                    .flatMap(ProcessIdentity::find);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private boolean isKafkaPortNamed() {
        return layout.ports().kafkaBase() != LocalClusterPorts.DEFAULT_KAFKA_BASE;
    }

    private void checkPorts(int brokerId) {
        LocalClusterPorts ports = layout.ports();
        for (int port : new int[] {ports.grpc(brokerId), ports.raft(brokerId), ports.http(brokerId)}) {
            checkPort(port, brokerId, "choose other ports with --port (and another --dir)");
        }
        for (OptionalListener listener : listeners.enabled()) {
            checkPort(
                    listeners.layout().port(listener, brokerId).orElseThrow(),
                    brokerId,
                    listener == OptionalListener.KAFKA && isKafkaPortNamed()
                            ? "choose other ports with --kafka-port"
                            : "run \"lograft local stop\" and \"lograft local start\", which then avoids that port");
        }
    }

    private static void checkPort(int port, int brokerId, String advice) {
        if (ReadyProbe.isTaken(port)) {
            throw new CliFailure(
                    "PORT_TAKEN",
                    "port " + port + " of broker " + brokerId + " is in use by another program; " + advice);
        }
    }

    /**
     * Configures remote storage for all brokers. The URL cannot change later; the other settings can, while the brokers
     * are stopped.
     */
    public void useRemoteStorage(Map<String, String> settings) throws IOException {
        Map<String, String> present = layout.remoteStorage();
        String url = settings.get(RemoteStorageSettingTable.REMOTE_URL.key());
        String presentUrl = present.getOrDefault(RemoteStorageSettingTable.REMOTE_URL.key(), url);
        if (!presentUrl.replaceFirst("/+$", "").equals(url.replaceFirst("/+$", ""))) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has its remote storage at " + presentUrl);
        }
        if (!present.equals(settings) && status().stream().anyMatch(broker -> broker.state() != BrokerState.STOPPED)) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running without these settings of remote storage; run \"lograft local stop\" first");
        }
        if (url.startsWith(RemoteStoragePlace.DIRECTORY)) {
            Files.createDirectories(Path.of(url.substring(RemoteStoragePlace.DIRECTORY.length())));
        }
        Files.createDirectories(layout.directory());
        Files.write(
                layout.remoteStorageFile(),
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .toList());
    }

    /** Writes settings into every broker's file. Changes nothing if one is wrong, or a running broker would miss it. */
    void addSettings(List<String> sets) throws IOException {
        Map<String, String> settings = layout.checked(sets);
        Map<Path, String> texts = new LinkedHashMap<>();
        for (int id : layout.brokerIds()) {
            String former = LocalBrokerConfigEditor.read(layout.configFile(id));
            if (LocalBrokerConfigEditor.has(former, settings)) {
                continue;
            }
            if (process(id).isPresent()) {
                throw new CliFailure(
                        "INVALID_CONFIG",
                        "broker " + id + " is running without these settings; run \"lograft local stop\" first");
            }
            texts.put(layout.configFile(id), LocalBrokerConfigEditor.with(former, settings));
        }
        for (Map.Entry<Path, String> file : texts.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.writeString(file.getKey(), file.getValue());
        }
    }

    private void launch(int brokerId) throws IOException {
        checkPorts(brokerId);
        Files.createDirectories(layout.home(brokerId));
        LocalClusterLayout used = listeners.layout();
        Path file = layout.configFile(brokerId);
        Files.writeString(file, used.configText(brokerId, listeners.enabled(), LocalBrokerConfigEditor.read(file)));
        Process process = BrokerLauncher.start(
                List.of("-c", layout.configFile(brokerId).toString()),
                layout.outputFile(brokerId),
                used.config(brokerId, listeners.enabled()).keySet());
        Files.writeString(
                layout.processFile(brokerId),
                ProcessIdentity.of(process.toHandle()).text());
    }

    private void awaitReady(List<Integer> brokerIds, Duration timeout) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(timeout);
        Deadline nextCheck = new Deadline(PROGRESS_CHECK_INTERVAL);
        Map<Integer, BrokerStartupProgress> starts = new HashMap<>();
        Queue<Integer> waiting = new ArrayDeque<>(brokerIds);
        while (true) {
            // Each probe takes CPU time from the starting brokers, so only the first that is not ready gets one.
            while (!waiting.isEmpty() && ReadyProbe.isReady(layout.ports().http(waiting.element()))) {
                waiting.remove();
            }
            if (waiting.isEmpty()) {
                return;
            }
            for (int id : waiting) {
                if (process(id).isEmpty()) {
                    throw new CliFailure("UNAVAILABLE", "broker " + id + " exited during startup: " + lastOutput(id));
                }
            }
            if (nextCheck.isExpired()) {
                if (observe(waiting, starts)) {
                    deadline.reset();
                }
                nextCheck.reset();
            }
            if (!deadline.sleep(READY_POLL_MS)) {
                int late = waiting.element();
                String state = ReadyProbe.state(
                                ReadyProbe.loopback(layout.ports().http(late)))
                        .text();
                throw new CliFailure(
                        "UNAVAILABLE",
                        "broker " + late + " is not ready, and has made no progress for " + timeout.toSeconds() + " s ("
                                + state + "); its output is in " + layout.outputFile(late));
            }
        }
    }

    /**
     * Polls the starting brokers. Returns true if any has made progress, since the others may be waiting for that
     * broker.
     */
    private boolean observe(Queue<Integer> waiting, Map<Integer, BrokerStartupProgress> starts) throws IOException {
        boolean isProgress = false;
        for (int id : waiting) {
            ReadyProbe.Readiness state =
                    ReadyProbe.state(ReadyProbe.loopback(layout.ports().http(id)));
            Duration cpu = process(id).map(BrokerStartupProgress::cpuOf).orElse(Duration.ZERO);
            isProgress |= starts.computeIfAbsent(id, first -> new BrokerStartupProgress())
                    .observe(state, cpu);
        }
        return isProgress;
    }

    /** Waits until the broker's process has ended, and kills it when the time is over. */
    private void awaitEnd(int brokerId, ProcessHandle process, Duration timeout)
            throws IOException, InterruptedException {
        BooleanSupplier hasEnded = () -> OsProcessState.of(process) == OsProcessState.ENDED;
        if (!new Deadline(timeout).until(hasEnded, POLL_MS)) {
            LocalProcessKiller.kill(process);
            Deadline.unlimited().until(hasEnded, POLL_MS);
        }
        Files.deleteIfExists(layout.processFile(brokerId));
    }

    private String lastOutput(int brokerId) throws IOException {
        List<String> lines = Files.readAllLines(layout.outputFile(brokerId), StandardCharsets.ISO_8859_1);
        String reason = reason(lines);
        return reason.startsWith("error:") ? reason : reason + " (more in " + layout.outputFile(brokerId) + ")";
    }

    /** Finds why a broker exited in its output: its final error line, or the innermost cause of a stack trace. */
    static String reason(List<String> output) {
        Optional<String> error = last(ERROR_LINES, output).stream()
                .filter(line -> line.startsWith("error:"))
                .findFirst();
        if (error.isPresent()) {
            return error.get();
        }
        String cause = null;
        String message = "it printed nothing";
        for (String line : last(TRACE_LINES, output)) {
            if (line.startsWith(CAUSE)) {
                cause = line.substring(CAUSE.length());
            } else if (!line.isBlank() && !Character.isWhitespace(line.charAt(0))) {
                message = line;
                cause = null;
            }
        }
        return cause == null ? message : cause;
    }

    private static List<String> last(int count, List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}
