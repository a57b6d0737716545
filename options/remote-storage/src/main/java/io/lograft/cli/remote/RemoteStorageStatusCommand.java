package io.lograft.cli.remote;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.remote.RemoteStorageFindings;
import io.lograft.broker.report.remote.RemoteStorageJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.StorageStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code storage status}: shows the progress and failures of uploads to remote storage, and which deleted topics can be
 * restored.
 */
@Command(
        name = "status",
        description = {
            "Show what is uploaded, what has failed, and which deleted topics can be restored.",
            "WAITING counts the records that are not uploaded yet. BEHIND is for how long an upload has been due."
        },
        footer = {"", "Example:", "  lograft storage status events"})
final class RemoteStorageStatusCommand extends ConnectedCommand {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Only this topic, with its partitions.")
    private String topic = "";

    @Option(names = "--partitions", description = "Show the partitions of all topics.")
    private boolean wantsPartitions;

    private record Status(
            @Json.Flat RemoteStorageJson.Stores stores,
            List<TopicRow> topics,
            List<RemoteStorageJson.DeletedTopic> deletedTopics) {}

    private record TopicRow(
            @Json.Flat RemoteStorageJson.StoredTopic topic,
            @Json.IfPresent Optional<List<RemoteStorageJson.StoredPartition>> partitions) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        StorageStatus status = cluster.admin().storage().status(topic);
        Instant now = Instant.now();
        boolean hasPartitions = wantsPartitions || !topic.isEmpty();
        RemoteStorageTableFormatter tables = new RemoteStorageTableFormatter(status, now);
        List<TopicRow> topics =
                status.topics().stream().map(one -> json(one, hasPartitions)).toList();
        return CliCommandResult.of(
                        new Status(
                                RemoteStorageJson.stores(status, now), topics, RemoteStorageJson.deletedTopics(status)),
                        out -> {
                            out.print(tables.brokers());
                            tables.backups().ifPresent(out::println);
                            out.println();
                            if (status.topics().isEmpty()) {
                                out.println(
                                        topic.isEmpty()
                                                ? "no topic uses remote storage"
                                                : "no topic with the name " + topic + " uses remote storage");
                            } else {
                                out.print(hasPartitions ? tables.partitions() : tables.topics());
                            }
                            if (!status.deletedTopics().isEmpty()) {
                                out.println();
                                out.print(tables.deletedTopics());
                                tables.waitingLogs().forEach(note -> out.println("note: " + note));
                            }
                        })
                .then(() -> {
                    RemoteStorageFindings.ofCluster(status, now)
                            .forEach(warning -> context.err().println("warning: " + warning.sentence()));
                    if (!status.silentBrokers().isEmpty()) {
                        context.err()
                                .println("warning: broker " + TextTable.numbers(status.silentBrokers())
                                        + " did not answer, so some figures are missing");
                    }
                });
    }

    private static TopicRow json(StorageStatus.Topic topic, boolean hasPartitions) {
        return new TopicRow(
                RemoteStorageJson.topic(topic),
                hasPartitions
                        ? Optional.of(topic.partitions().stream()
                                .map(RemoteStorageJson::partition)
                                .toList())
                        : Optional.empty());
    }
}
