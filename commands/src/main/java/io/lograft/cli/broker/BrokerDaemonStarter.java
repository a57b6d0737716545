package io.lograft.cli.broker;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.MetadataQuorumConfig;
import io.lograft.broker.http.StartupWaitReason;
import io.lograft.broker.report.Json;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.local.BrokerStartupProgress;
import io.lograft.cli.local.ReadyProbe;
import io.lograft.model.AddressText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Starts a broker as a background process, and waits until it is ready or needs other brokers to start. */
final class BrokerDaemonStarter {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PROGRESS_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final long POLL_MS = 20;

    /** When the start command returns. */
    enum Return {
        ONCE_READY,
        /**
         * Also returns when the broker waits for other voters. Kafka's command returns at once, so scripts start a
         * cluster's brokers one after the other.
         */
        ONCE_OTHERS_ARE_NEEDED
    }

    private final BrokerConfig config;
    private final Path output;
    private final Return when;
    private final PrintStream out;
    private final PrintStream err;
    private String lastStatusMessage = "";

    BrokerDaemonStarter(BrokerConfig config, Path output, Return when, PrintStream out, PrintStream err) {
        this.config = config;
        this.output = output;
        this.when = when;
        this.out = out;
        this.err = err;
    }

    /**
     * Returns the exit status of the command.
     *
     * @throws CliFailure if a port is taken, or the broker stops making progress
     */
    int run(BrokerStartStopArguments arguments) throws IOException, InterruptedException {
        checkPorts();
        long position = Files.exists(output) ? Files.size(output) : 0;
        Process process = BrokerLauncher.start(arguments.withoutDaemon(), output, Set.of());
        return await(process, position, STALL_TIMEOUT, arguments.isJson());
    }

    /** Fails if a listener's port is in use, because the readiness probe would then reach the wrong process. */
    private void checkPorts() {
        for (HostPort listener :
                List.of(config.network().grpc(), config.network().http())) {
            if (ReadyProbe.isTaken(local(listener))) {
                throw new CliFailure(
                        "PORT_TAKEN", "listener " + listener + " is in use by another program; set listeners");
            }
        }
    }

    /**
     * Waits for a started broker, whose output begins at this position of the output file, and returns the exit status.
     * The timeout counts from the broker's last progress.
     */
    int await(Process process, long position, Duration timeout, boolean isJson)
            throws IOException, InterruptedException {
        Deadline deadline = new Deadline(timeout);
        Deadline nextCheck = new Deadline(PROGRESS_CHECK_INTERVAL);
        BrokerStartupProgress progress = new BrokerStartupProgress();
        while (!ReadyProbe.isReady(local(config.network().http()))) {
            if (process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
                err.println(firstError(position)
                        .orElse("error: UNAVAILABLE: the broker exited during startup; its output is in " + output));
                return 1;
            }
            if (when == Return.ONCE_OTHERS_ARE_NEEDED
                    && ReadyProbe.isTaken(local(config.network().grpc()))) {
                String silent = ReadyProbe.state(local(config.network().http()))
                                .waits()
                                .contains(StartupWaitReason.SECOND_BROKER)
                        ? "a second broker of controller.quorum.bootstrap.servers"
                        : unreachableVoters(config, ReadyProbe::isTaken);
                if (!silent.isEmpty()) {
                    err.println("note: the broker (process " + process.pid() + ", output in " + output + ") waits for "
                            + silent);
                    return 0;
                }
            }
            if (nextCheck.isExpired()) {
                checkProgress(process, progress, deadline);
                nextCheck.reset();
            }
            if (deadline.isExpired()) {
                throw notReady(process, timeout);
            }
        }
        printReady(process, isJson);
        return 0;
    }

    private void checkProgress(Process process, BrokerStartupProgress progress, Deadline deadline) {
        ReadyProbe.Readiness state = ReadyProbe.state(local(config.network().http()));
        if (progress.observe(state, BrokerStartupProgress.cpuOf(process.toHandle()))) {
            deadline.reset();
        }
        String message = statusMessage(state, unreachableVoters(config, ReadyProbe::isTaken));
        if (when == Return.ONCE_READY && !message.equals(lastStatusMessage)) {
            lastStatusMessage = message;
            err.println(message);
        }
    }

    /**
     * Describes what the starting broker waits for. Only a new quorum needs all its voters; a restored or existing one
     * does not.
     */
    static String statusMessage(ReadyProbe.Readiness state, String silentVoters) {
        return state.waits().contains(StartupWaitReason.ALL_VOTERS) && !silentVoters.isEmpty()
                ? "waiting for " + silentVoters + "; the voters of a new cluster start together"
                : "the broker is still starting: " + state.text();
    }

    private CliFailure notReady(Process process, Duration timeout) {
        String state = ReadyProbe.state(local(config.network().http())).text();
        String silent = unreachableVoters(config, ReadyProbe::isTaken);
        return new CliFailure(
                "UNAVAILABLE",
                "the broker (process " + process.pid() + ") is not ready, and has made no progress for "
                        + timeout.toSeconds() + " s (" + state
                        + "); " + (silent.isEmpty() ? "" : "it keeps running; not up: " + silent + "; ")
                        + "its output is in " + output);
    }

    private void printReady(Process process, boolean isJson) {
        int brokerId = config.brokerId().value();
        String address = config.network().advertised().toString();
        long pid = process.pid();
        record Ready(int brokerId, String address, long pid, String output) {}
        out.println(
                isJson
                        ? Json.write(new Ready(brokerId, address, pid, output.toString()))
                        : "broker " + brokerId + " is ready at " + address + " (process " + pid + ", output in "
                                + output + ")");
    }

    /**
     * Lists the other configured voters that accept no connections, or returns an empty string. It probes their gRPC
     * ports, because all Raft ports are closed until the quorum forms.
     */
    static String unreachableVoters(BrokerConfig config, Predicate<InetSocketAddress> isTaken) {
        return config.metadata().voters().stream()
                .filter(voter -> !voter.broker().equals(config.brokerId()))
                .filter(voter -> !isTaken.test(new InetSocketAddress(AddressText.bare(voter.host()), voter.grpcPort())))
                .map(voter -> (voter.broker().equals(MetadataQuorumConfig.UNKNOWN_VOTER)
                                ? "a broker"
                                : "voter " + voter.broker())
                        + " at " + AddressText.of(voter.host(), voter.grpcPort()))
                .collect(Collectors.joining(" and "));
    }

    /** Returns the first error line that the broker wrote after this position of its output file. */
    private Optional<String> firstError(long position) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            in.skip(position); // to the end where the file is shorter
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("error: "))
                    .findFirst();
        }
    }

    /** Where a listener is reached from this machine. */
    private static InetSocketAddress local(HostPort listener) {
        return listener.isAllInterfaces()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.port())
                : new InetSocketAddress(listener.host(), listener.port());
    }
}
