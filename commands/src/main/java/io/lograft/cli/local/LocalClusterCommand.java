package io.lograft.cli.local;

import io.lograft.broker.report.SentinelOptionals;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.local.LocalCluster.BrokerStatus;
import io.lograft.cli.security.CredentialFiles;
import io.lograft.client.Credentials;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code local …}: the CLI commands that start, stop and inspect a development cluster on this machine. Each broker
 * runs as its own process.
 */
@Command(name = "local", description = "Run a cluster on this machine, a process for each broker, for development.")
public final class LocalClusterCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Spec
    private CommandSpec spec;

    private record Started(
            int brokers,
            List<Integer> started,
            long readyAfterMs,
            String bootstrap,
            Optional<String> kafkaBootstrap,
            Optional<String> schemaRegistryUrl,
            Optional<String> restUrl,
            Optional<String> security,
            List<String> notes) {}

    private record Stopped(List<Integer> stopped) {}

    private record Status(List<BrokerRow> brokers) {}

    private record BrokerRow(
            int brokerId, String state, Optional<Long> pid, String address, Optional<Long> memoryBytes) {}

    private record Killed(int brokerId, long pid) {}

    private record Restarted(int brokerId, long readyAfterMs) {}

    /** The options that every verb takes. */
    static final class ClusterOptions {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "data/local",
                description = "Directory of the cluster. Default: ./data/local.")
        private Path directory;

        @Option(names = "--port", paramLabel = "P", description = "gRPC port of broker 1. Default: 7400.")
        private Integer port;

        /** 0 where none was given. */
        private int port() {
            if (port != null && port == 0) {
                throw new CliFailure("INVALID_CONFIG", "port 0 is not in 1..65535");
            }
            return port == null ? 0 : port;
        }
    }

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }

    @Command(
            description = "Start the brokers that are not running, and return once all are ready.",
            footer = {"", "Example:", "  lograft local start --brokers 3"})
    int start(
            @Mixin ClusterOptions place,
            @Option(
                            names = {"--brokers", "-n"},
                            paramLabel = "N",
                            description = "Number of brokers. Default: 3.")
                    Integer brokers,
            @Option(
                            names = "--kafka-port",
                            paramLabel = "K",
                            description =
                                    "Kafka port of broker 1. The other brokers use the following ports. With 0, there is no"
                                            + " Kafka listener. Default: 9092. If you pass --port, each broker uses its gRPC port + 3."
                                            + " If another program has a default port, all Kafka ports move.")
                    Integer kafkaPort,
            @Option(
                            names = "--secure",
                            description =
                                    "Turn on TLS, users and ACLs permanently. The certificates are created in DIR/security.")
                    boolean isSecure,
            @Option(
                            names = "--set",
                            arity = "1..*",
                            paramLabel = "KEY=VALUE",
                            description = "A setting for every broker. It is kept in their files for later starts.")
                    List<String> sets,
            @Mixin LocalStartRemoteStorageOptions remoteStorage)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        if (brokers != null && brokers == 0) {
            throw new CliFailure("INVALID_CONFIG", "0 brokers are not in 1.." + LocalClusterLayout.BROKERS_MAX);
        }
        Map<String, String> remoteSettings = remoteStorage.settings();
        LocalCluster cluster = LocalCluster.openOrCreate(
                place.directory,
                brokers == null ? 0 : brokers,
                place.port(),
                kafkaPort == null ? OptionalInt.empty() : OptionalInt.of(kafkaPort));
        if (isSecure) {
            cluster.configurer().secure();
        }
        if (!remoteSettings.isEmpty()) {
            cluster.configurer().useRemoteStorage(remoteSettings);
        }
        if (sets != null) {
            cluster.configurer().addSettings(sets);
        }
        List<Integer> started;
        try (var _ = WaitNotice.of(CliContext.of(spec).err(), "waiting for the brokers to start")) {
            started = cluster.start(TIMEOUT);
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        Optional<String> kafka = cluster.kafkaBootstrap();
        Optional<String> registry = cluster.registryUrls();
        Optional<String> rest = cluster.restUrls();
        CliContext context = CliContext.of(spec);
        context.print(CliCommandResult.of(
                new Started(
                        cluster.brokerCount(),
                        started,
                        Math.round(seconds * 1000),
                        cluster.bootstrap(),
                        kafka,
                        registry,
                        rest,
                        cluster.security().map(Path::toString),
                        cluster.portNotes()),
                out -> {
                    out.println(
                            started.isEmpty()
                                    ? "All " + cluster.brokerCount() + " brokers were running already."
                                    : String.format(
                                            Locale.ROOT,
                                            cluster.brokerCount() == 1
                                                    ? "%d of %d broker started, a cluster of its own, ready after %.1f s."
                                                    : "%d of %d brokers started, all ready after %.1f s.",
                                            started.size(),
                                            cluster.brokerCount(),
                                            seconds));
                    cluster.portNotes().forEach(out::println);
                    out.println("Address: " + cluster.bootstrap());
                    kafka.ifPresent(address -> out.println("For Kafka clients: bootstrap.servers=" + address));
                    registry.ifPresent(urls -> out.println("For serializers: schema.registry.url=" + urls));
                    rest.ifPresent(urls -> out.println("For curl and log shippers: " + urls));
                    if (!context.connection().isDefault(cluster.address(1))) {
                        out.println("For the next commands: export LOGRAFT_BOOTSTRAP=" + cluster.address(1));
                    }
                    cluster.security().ifPresent(files -> {
                        out.println("Settings of Kafka clients: " + files.resolve(CredentialFiles.KAFKA_SETTINGS));
                        out.println("For the next commands: export " + Credentials.VARIABLE + "="
                                + ShellCommand.word(files.toString()));
                        out.println("Then: lograft security user add alice");
                    });
                }));
        return 0;
    }

    @Command(
            description = "Shut the brokers down cleanly. Their data is kept.",
            footer = {"", "Example:", "  lograft local stop"})
    int stop(@Mixin ClusterOptions place) throws IOException, InterruptedException {
        LocalCluster cluster = LocalCluster.open(place.directory, place.port());
        CliContext context = CliContext.of(spec);
        List<Integer> stopped;
        try (var _ = WaitNotice.of(context.err(), "waiting for the brokers to stop")) {
            stopped = cluster.stop(TIMEOUT);
        }
        context.print(CliCommandResult.of(
                new Stopped(stopped),
                stopped.isEmpty() ? "No broker was running." : Amount.of(stopped.size(), "broker") + " stopped."));
        return 0;
    }

    @Command(
            description = "Show the state of each broker.",
            footer = {"", "Example:", "  lograft local status"})
    int status(@Mixin ClusterOptions place) throws IOException {
        List<BrokerStatus> brokers =
                LocalCluster.open(place.directory, place.port()).status();
        CliContext context = CliContext.of(spec);
        TextTable table = new TextTable("BROKER", "STATE", "PROCESS", "ADDRESS", "MEMORY MB");
        brokers.forEach(broker -> table.row(
                broker.brokerId(),
                word(broker),
                broker.pid() < 0 ? "-" : broker.pid(),
                broker.address(),
                broker.memoryBytes() < 0 ? "-" : broker.memoryBytes() >> 20));
        context.print(CliCommandResult.of(
                new Status(brokers.stream().map(LocalClusterCommand::json).toList()), table));
        return 0;
    }

    @Command(
            description = "Kill a broker at once, as kill -9 does.",
            footer = {"", "Example:", "  lograft local kill 2"})
    int kill(@Mixin ClusterOptions place, @Parameters(paramLabel = "ID", description = "The broker.") int brokerId)
            throws IOException, InterruptedException {
        long pid = LocalCluster.open(place.directory, place.port()).kill(brokerId);
        CliContext context = CliContext.of(spec);
        context.print(CliCommandResult.of(
                new Killed(brokerId, pid), "Broker " + brokerId + " killed (process " + pid + ")."));
        return 0;
    }

    @Command(
            description = "Shut a broker down cleanly if it is running, and start it.",
            footer = {"", "Example:", "  lograft local restart 2"})
    int restart(@Mixin ClusterOptions place, @Parameters(paramLabel = "ID", description = "The broker.") int brokerId)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        LocalCluster cluster = LocalCluster.open(place.directory, place.port());
        CliContext context = CliContext.of(spec);
        try (var _ = WaitNotice.of(context.err(), "waiting for broker " + brokerId + " to restart")) {
            cluster.restart(brokerId, TIMEOUT);
        }
        long tookMs = (System.nanoTime() - start) / 1_000_000;
        context.print(CliCommandResult.of(
                new Restarted(brokerId, tookMs),
                String.format(
                        Locale.ROOT,
                        "Broker %d is ready again at %s after %.1f s.",
                        brokerId,
                        cluster.address(brokerId),
                        tookMs / 1e3)));
        return 0;
    }

    private static BrokerRow json(BrokerStatus broker) {
        return new BrokerRow(
                broker.brokerId(),
                word(broker),
                SentinelOptionals.ifNegative(broker.pid()),
                broker.address(),
                SentinelOptionals.ifNegative(broker.memoryBytes()));
    }

    private static String word(BrokerStatus broker) {
        return broker.state().name().toLowerCase(Locale.ROOT);
    }
}
