package io.lograft.cli.storage;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.SicknessFindings;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Result;
import io.lograft.cli.ResultStream;
import io.lograft.cli.Table;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.storage.LogDirectories;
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
            List<BrokerDirectories> answers =
                    brokers.stream().map(one -> ask(cluster, one)).toList();
            context.print(Result.of(answers, out -> {
                print(out, answers);
                brokers.forEach(
                        one -> one.sicknesses().forEach(sickness -> out.println("note: " + sickness.description())));
            }));
            List<String> failures = answers.stream()
                    .flatMap(answer -> answer.failure().stream())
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
    private static BrokerDirectories ask(Lograft cluster, ClusterDescription.Broker broker) {
        try {
            SicknessFindings.checkAnswers(broker);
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

    private static void print(ResultStream out, List<BrokerDirectories> answers) {
        Table table = new Table("BROKER", "DIRECTORY", "STATE", "REPLICAS", "BYTES", "DISK-FREE", "DISK-SIZE", "ID");
        Table moves = new Table("BROKER", "PARTITION", "STATE", "COPIED", "BYTES", "FROM", "TO", "FAILURE");
        boolean hasMoves = false;
        for (BrokerDirectories answer : answers) {
            answer.directories()
                    .forEach(directory -> table.row(
                            answer.brokerId(),
                            directory.path(),
                            directory.state(),
                            directory.replicaCount(),
                            directory.sizeBytes(),
                            known(directory.usableBytes()),
                            known(directory.totalBytes()),
                            directory.id().isEmpty() ? "-" : directory.id()));
            hasMoves |= !answer.moves().isEmpty();
            answer.moves()
                    .forEach(move -> moves.row(
                            answer.brokerId(),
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

    private static BrokerDirectories json(ClusterDescription.Broker broker, LogDirectories answer) {
        List<Directory> directories = answer.directories().stream()
                .map(one -> new Directory(
                        one.path(),
                        one.id(),
                        SicknessFindings.state(broker, one),
                        one.replicaCount(),
                        one.sizeBytes(),
                        one.usableBytes(),
                        one.totalBytes()))
                .toList();
        return new BrokerDirectories(answer.brokerId(), directories, answer.moves(), Optional.empty());
    }
}
