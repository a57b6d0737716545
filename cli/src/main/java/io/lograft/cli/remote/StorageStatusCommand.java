package io.lograft.cli.remote;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.StorageFindings;
import io.lograft.broker.report.StorageJson;
import io.lograft.cli.CliContext;
import io.lograft.cli.ClusterVerb;
import io.lograft.cli.Result;
import io.lograft.cli.Table;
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
final class StorageStatusCommand extends ClusterVerb {
    @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Only this topic, with its partitions.")
    private String topic = "";

    @Option(names = "--partitions", description = "Show the partitions of all topics.")
    private boolean wantsPartitions;

    private record Status(
            @Json.Flat StorageJson.Stores stores,
            List<TopicRow> topics,
            List<StorageJson.DeletedTopic> deletedTopics) {}

    private record TopicRow(
            @Json.Flat StorageJson.StoredTopic topic,
            @Json.IfPresent Optional<List<StorageJson.StoredPartition>> partitions) {}

    @Override
    protected Result run(CliContext context, Lograft cluster) {
        StorageStatus status = cluster.admin().storage().status(topic);
        Instant now = Instant.now();
        boolean hasPartitions = wantsPartitions || !topic.isEmpty();
        StorageTables tables = new StorageTables(status, now);
        List<TopicRow> topics =
                status.topics().stream().map(one -> json(one, hasPartitions)).toList();
        return Result.of(
                        new Status(StorageJson.stores(status, now), topics, StorageJson.deletedTopics(status)), out -> {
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
                    StorageFindings.troubles(status, now)
                            .forEach(trouble -> context.err().println("warning: " + trouble));
                    if (!status.silentBrokers().isEmpty()) {
                        context.err()
                                .println("warning: broker " + Table.numbers(status.silentBrokers())
                                        + " did not answer, so some figures are missing");
                    }
                });
    }

    private static TopicRow json(StorageStatus.Topic topic, boolean hasPartitions) {
        return new TopicRow(
                StorageJson.topic(topic),
                hasPartitions
                        ? Optional.of(topic.partitions().stream()
                                .map(StorageJson::partition)
                                .toList())
                        : Optional.empty());
    }
}
