package io.lograft.cli.storage;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.SickBrokerFindings;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.storage.LogDirectories;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code broker log-dirs}: shows the brokers' log directories, and the replicas that are moving between them. */
@Command(
        name = "log-dirs",
        description = "Show the log directories of brokers, and the replicas that are moving between them.",
        footer = {"", "Example:", "  lograft broker log-dirs"})
public final class LogDirectoriesCommand implements Callable<Integer> {
    @Option(names = "--broker", paramLabel = "ID", description = "Only this broker. Default: all that are live.")
    private Integer broker;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        try (Lograft cluster = context.connect()) {
            List<ClusterDescription.Broker> brokers = brokers(cluster);
            List<BrokerDirectories> responses = ConcurrentCalls.map(brokers, one -> describe(cluster, one));
            context.print(CliCommandResult.of(responses, out -> {
                print(out, responses);
                brokers.forEach(
                        one -> one.sicknesses().forEach(sickness -> out.println("note: " + sickness.description())));
            }));
            List<String> failures = responses.stream()
                    .flatMap(response -> response.failure().stream())
                    .toList();
            if (!failures.isEmpty()) {
                throw new CliFailure(ErrorCode.UNAVAILABLE.name(), String.join("; ", failures));
            }
            return 0;
        }
    }

    private List<ClusterDescription.Broker> brokers(Lograft cluster) {
        List<ClusterDescription.Broker> wanted = cluster.admin().describeCluster().brokers().stream()
                .filter(known -> broker == null ? !known.isFenced() : known.id() == broker)
                .toList();
        if (broker != null && wanted.isEmpty()) {
            throw new LograftException(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + broker);
        }
        return wanted;
    }

    /**
     * Describes one broker's log directories. A failure goes into the result, so that it does not hide the other
     * brokers.
     */
    private static BrokerDirectories describe(Lograft cluster, ClusterDescription.Broker broker) {
        try {
            SickBrokerFindings.checkResponsive(broker);
            return json(broker, cluster.admin().describeLogDirectories(broker.id()));
        } catch (LograftException failed) {
            if (failed.code().isDenial()) {
                throw failed;
            }
            return new BrokerDirectories(
                    broker.id(),
                    List.of(),
                    List.of(),
                    Optional.of("broker " + broker.id() + " does not answer (" + failed.reason() + ")"));
        }
    }

    private static void print(CommandOutputStream out, List<BrokerDirectories> responses) {
        TextTable table =
                new TextTable("BROKER", "DIRECTORY", "STATE", "REPLICAS", "BYTES", "DISK-FREE", "DISK-SIZE", "ID");
        TextTable moves = new TextTable("BROKER", "PARTITION", "STATE", "COPIED", "BYTES", "FROM", "TO", "FAILURE");
        boolean hasMoves = false;
        for (BrokerDirectories response : responses) {
            response.directories()
                    .forEach(directory -> table.row(
                            response.brokerId(),
                            directory.path(),
                            directory.state(),
                            directory.replicaCount(),
                            directory.sizeBytes(),
                            known(directory.usableBytes()),
                            known(directory.totalBytes()),
                            directory.id().isEmpty() ? "-" : directory.id()));
            hasMoves |= !response.moves().isEmpty();
            response.moves()
                    .forEach(move -> moves.row(
                            response.brokerId(),
                            move.topic() + "-" + move.partition(),
                            move.state(),
                            move.copiedBytes(),
                            move.totalBytes(),
                            move.from(),
                            move.to(),
                            move.failure().isEmpty() ? "-" : move.failure()));
        }
        out.print(table);
        if (hasMoves) {
            out.print(moves);
        }
    }

    private static Object known(long bytes) {
        return bytes < 0 ? "-" : bytes;
    }

    private record BrokerDirectories(
            int brokerId,
            List<Directory> directories,
            List<LogDirectories.Move> moves,
            @Json.IfPresent Optional<String> failure) {}

    private record Directory(
            String path,
            String id,
            String state,
            int replicaCount,
            long sizeBytes,
            long usableBytes,
            long totalBytes) {}

    private static BrokerDirectories json(ClusterDescription.Broker broker, LogDirectories response) {
        List<Directory> directories = response.directories().stream()
                .map(one -> new Directory(
                        one.path(),
                        one.id(),
                        SickBrokerFindings.state(broker, one),
                        one.replicaCount(),
                        one.sizeBytes(),
                        one.usableBytes(),
                        one.totalBytes()))
                .toList();
        return new BrokerDirectories(response.brokerId(), directories, response.moves(), Optional.empty());
    }
}
