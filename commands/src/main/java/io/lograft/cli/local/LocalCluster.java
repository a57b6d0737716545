package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.cli.local.LocalClusterLayout.OptionalListener;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.client.Credentials;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A cluster that the CLI runs on this machine, with one process for each broker. Later CLI commands find the processes
 * through the files in the cluster's directory. Not thread-safe.
 */
public final class LocalCluster {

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

    private final LocalBrokerProcesses processes;

    /** The listeners that were chosen when all brokers were last started together. */
    private LocalListeners listeners;

    private LocalCluster(LocalClusterLayout layout, LocalListeners listeners) {
        this.layout = layout;
        this.processes = new LocalBrokerProcesses(layout);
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
        Optional<LocalClusterState> existing = LocalClusterState.read(directory);
        if (existing.isPresent()) {
            existing.get().checkIs(brokerCount, port);
            LocalClusterLayout present = existing.get().layout();
            LocalClusterLayout wanted = kafkaPort.isEmpty()
                    ? present
                    : LocalClusterState.layoutOf(
                            directory, present.brokerCount(), present.ports().base(), kafkaPort.getAsInt());
            return new LocalCluster(wanted, existing.get().listeners());
        }
        LocalClusterLayout layout = LocalClusterState.layoutOf(
                directory,
                brokerCount == 0 ? 3 : brokerCount,
                port == 0 ? 7400 : port,
                kafkaPort.orElse(LocalClusterPorts.DEFAULT_KAFKA_BASE));
        return new LocalCluster(layout, LocalListeners.usual(layout));
    }

    /** The cluster in a directory; fails where there is none, or one at another port. */
    public static LocalCluster open(Path directory, int port) throws IOException {
        LocalClusterState state = LocalClusterState.read(directory)
                .orElseThrow(() -> new CliFailure(
                        "UNKNOWN_CLUSTER",
                        directory + " holds no local cluster; \""
                                + ShellCommand.lograft("local start").option("--dir", directory) + "\" creates one"));
        state.checkIs(0, port);
        return new LocalCluster(state.layout(), state.listeners());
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
            if (processes.find(id).isEmpty()) {
                started.add(id);
            }
        }
        if (started.size() == layout.brokerCount()) {
            listeners = LocalListeners.choose(layout, ReadyProbe::isTaken);
        } else if (layout.ports().isKafkaPortNamed()
                && !layout.ports().kafka(1).equals(listeners.layout().ports().kafka(1))) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running with other Kafka ports; run \"lograft local stop\" first");
        }
        started.forEach(id -> LocalPortCheck.requireFree(layout, listeners, id));
        // The state is written after the port checks, so a refused start can be retried with another --port.
        new LocalClusterState(layout, listeners).write();
        for (int id : started) {
            processes.launch(id, listeners);
        }
        new BrokerReadinessWait(layout, processes).awaitReady(layout.brokerIds(), timeout);
        return started;
    }

    /** Stops the brokers in an orderly way, and kills those that have not stopped in time. */
    public List<Integer> stop(Duration timeout) throws IOException, InterruptedException {
        Map<Integer, ProcessHandle> running = new LinkedHashMap<>();
        for (int id : layout.brokerIds()) {
            processes.find(id).ifPresent(process -> running.put(id, process));
        }
        running.values().forEach(LocalProcessKiller::terminate);
        long deadline = System.nanoTime() + timeout.toNanos();
        for (int id : running.keySet()) {
            processes.awaitEnd(id, running.get(id), Duration.ofNanos(deadline - System.nanoTime()));
        }
        return List.copyOf(running.keySet());
    }

    /** Kills a broker with SIGKILL, and returns its process id. */
    public long kill(int brokerId) throws IOException, InterruptedException {
        ProcessHandle process = processes
                .find(checked(brokerId))
                .orElseThrow(() -> new CliFailure("UNAVAILABLE", "broker " + brokerId + " does not run"));
        LocalProcessKiller.kill(process);
        processes.awaitEnd(brokerId, process, Duration.ofSeconds(10));
        return process.pid();
    }

    /** Stops a broker in an orderly way, if it runs, and kills it if it has not stopped in time. */
    public void stop(int brokerId, Duration timeout) throws IOException, InterruptedException {
        Optional<ProcessHandle> process = processes.find(checked(brokerId));
        if (process.isPresent()) {
            LocalProcessKiller.terminate(process.get());
            processes.awaitEnd(brokerId, process.get(), timeout);
        }
    }

    /** Stops a broker in an orderly way, if it runs, starts it, and returns once it is ready. */
    public void restart(int brokerId, Duration timeout) throws IOException, InterruptedException {
        stop(brokerId, timeout);
        processes.launch(brokerId, listeners);
        new BrokerReadinessWait(layout, processes).awaitReady(List.of(brokerId), timeout);
    }

    /** The current state of each broker. */
    public List<BrokerStatus> status() throws IOException {
        List<BrokerStatus> all = new ArrayList<>();
        for (int id : layout.brokerIds()) {
            long pid = processes.find(id).map(ProcessHandle::pid).orElse(-1L);
            BrokerState state = BrokerState.STOPPED;
            if (pid >= 0) {
                state = ReadyProbe.isReady(layout.ports().http(id)) ? BrokerState.READY : BrokerState.STARTING;
            }
            all.add(new BrokerStatus(
                    id, state, pid, layout.address(id), pid < 0 ? -1 : ProcessMemory.residentBytes(pid)));
        }
        return all;
    }

    /** Returns the means to change what the brokers are started with. */
    LocalClusterConfigurer configurer() {
        return new LocalClusterConfigurer(layout, processes);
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
}
