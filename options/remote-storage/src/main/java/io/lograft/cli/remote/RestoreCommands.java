package io.lograft.cli.remote;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.remote.RestoreRiskFormatter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.DurationConverter;
import io.lograft.cli.RemoteStoragePlace;
import io.lograft.cli.SupportedVersionCheck;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.RestoreAdmin;
import io.lograft.client.RestoreAdmin.BackupContents;
import io.lograft.client.RestoreAdmin.RestoredCluster;
import io.lograft.client.RestoreAdmin.RestoredTopic;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The CLI commands that take a restore point (a backup of all group and queue offsets), restore a deleted topic or a
 * lost cluster from remote storage, and purge a deleted topic.
 */
public final class RestoreCommands {
    private static final String SKIPPED_OFFSETS =
            "new records follow a gap of offsets, so that the restored partitions reuse no offset";

    private record TopicOutcome(
            @Json.Flat TopicRow topic,
            List<RestoreRiskFormatter.Risk> groupsAtRisk,
            List<String> notes,
            boolean complete) {}

    private record ClusterOutcome(
            boolean executed,
            String sourceClusterId,
            boolean takenOver,
            Optional<Backup> backup,
            List<String> notes,
            List<RestoreRiskFormatter.Risk> groupsAtRisk) {}

    private record Backup(
            Instant metadataSavedMs,
            Optional<Instant> offsetsSavedMs,
            List<TopicRow> topics,
            int userCount,
            int aclCount,
            int quotaCount,
            int groupCount,
            int queueCount,
            int schemaCount) {}

    private record TopicRow(
            String name,
            TopicId topicId,
            int partitionCount,
            int replicationFactor,
            int emptyPartitionCount,
            long sizeBytes,
            Optional<Instant> oldestEndMs,
            Optional<Instant> newestEndMs) {}

    private RestoreCommands() {}

    /** The superclass of the commands that select one deleted topic. */
    abstract static class DeletedTopicCommand extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        String name;

        @Option(names = "--id", paramLabel = "ID", description = "Which one, if several deleted topics have the name.")
        private String id;

        Optional<TopicId> id() {
            if (id != null && !id.matches("\\p{XDigit}{32}")) {
                throw wrongUsage("--id takes 32 hexadecimal digits, as \"storage status\" shows them");
            }
            return Optional.ofNullable(id).map(TopicId::parse);
        }
    }

    /** {@code topic purge}. */
    @Command(
            name = "purge",
            description = "Give a deleted topic up for good, and free its room on the brokers and in remote storage.",
            footer = {"", "Example:", "  lograft topic purge orders"})
    public static final class PurgeTopic extends DeletedTopicCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().restores().purgeTopic(name, id());
            record Purged(String purged) {}
            return CliCommandResult.of(new Purged(name), "purged the deleted topic " + name);
        }
    }

    /** {@code topic restore}. */
    @Command(
            name = "restore",
            description =
                    "Bring a deleted topic back from remote storage, with its settings and the offsets of its groups.",
            footer = {
                "",
                "The topic must have had remote.storage.enable=true. It is kept for a day by default.",
                "If you have created another topic under its name, add --as.",
                "",
                "Examples:",
                "  lograft storage status",
                "  lograft topic restore orders",
                "  lograft topic restore orders --as orders-before"
            })
    public static final class RestoreTopic extends DeletedTopicCommand {

        @Option(
                names = "--as",
                paramLabel = "NEW",
                description = "Restore it under this name, and leave its former name to the topic that has it now.")
        private String newName;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            var unused = SupportedVersionCheck.describe(cluster.admin());
            RestoreAdmin.RestoredTopicReport report;
            try (var _ = WaitNotice.of(context.err(), "restoring topic " + name)) {
                report = cluster.admin().restores().restoreTopicAs(name, id(), newName == null ? name : newName);
            }
            RestoredTopic topic = report.topic();
            TopicOutcome json = new TopicOutcome(
                    json(topic), RestoreRiskFormatter.json(report.groupsAtRisk()), report.notes(), report.isComplete());
            return CliCommandResult.of(json, out -> {
                out.println("restored topic " + name + (topic.name().equals(name) ? "" : " as " + topic.name()));
                if (report.isComplete()) {
                    out.println("all records are back, and its groups and queues continue where they were");
                } else {
                    out.print(table(List.of(topic)));
                }
                report.notes().forEach(note -> out.println("note: " + note));
                if (!topic.name().equals(name)) {
                    out.println(
                            "note: groups and queues find the old records only under the new name; for a queue, run: "
                                    + ShellCommand.lograft("queue alter")
                                            .argument("QUEUE")
                                            .option("--add-topic", topic.name()));
                }
                if (!report.isComplete()) {
                    out.println("note: " + SKIPPED_OFFSETS);
                }
                RestoreRiskFormatter.lines(report.groupsAtRisk()).forEach(out::println);
            });
        }
    }

    /** {@code cluster backup}. */
    @Command(
            name = "backup",
            description = "Take a restore point now, and wait until remote storage has it.",
            footer = {
                "",
                "The cluster also takes them by itself. Run this before you give up a cluster, or before a risky change.",
                "",
                "Example:",
                "  lograft cluster backup"
            })
    public static final class BackUpCluster extends ConnectedCommand {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Fail after this long, and say what the point waits for. At most 1h. Default: 5m.")
        private Duration wait = Duration.ofMinutes(5);

        private record TakenPoint(Instant timeMs, int groupCount, int queueCount, List<String> topicsWithoutUploads) {}

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            RestoreAdmin.SavedPoint point;
            try (var _ = WaitNotice.of(context.err(), "waiting for the restore point", () -> obstacle(cluster))) {
                point = cluster.admin().restores().takeRestorePoint(wait);
            }
            List<String> without = point.topicsWithoutUploads();
            return CliCommandResult.of(
                    new TakenPoint(point.time(), point.groupCount(), point.queueCount(), without), out -> {
                        out.println("saved the restore point of " + point.time().truncatedTo(ChronoUnit.SECONDS)
                                + ", with " + Amount.of(point.groupCount(), "group") + " and "
                                + Amount.of(point.queueCount(), "queue"));
                        if (!without.isEmpty()) {
                            out.println("note: these topics upload no records: " + String.join(", ", without));
                        }
                    });
        }

        private static String obstacle(Lograft cluster) {
            return cluster.admin().storage().statusOfBrokers().brokers().stream()
                    .flatMap(broker -> broker.backups().obstacle().stream())
                    .findFirst()
                    .orElse("");
        }
    }

    /** {@code cluster restore}. */
    @Command(
            name = "restore",
            description =
                    "Fill an empty cluster with the topics, users and offsets that another one has backed up in remote storage.",
            footer = {
                "",
                "Keep all clients stopped until it has finished. After an interruption, run it again to see its outcome.",
                "",
                "Examples:",
                "  lograft cluster restore --from s3://backups/shop",
                "  lograft cluster restore --from s3://backups/shop --execute"
            })
    public static final class RestoreCluster extends ConnectedCommand {
        @Option(
                names = "--from",
                required = true,
                paramLabel = "URL|DIR",
                description =
                        "The brokers' remote.storage.url, or the directory of a file:// URL. If it has the backups of several clusters, add a slash and a cluster's id.")
        private String place;

        @Option(names = "--execute", description = "Apply it. Default: only show what would come back.")
        private boolean isMeant;

        @Option(
                names = "--take-over",
                description =
                        "Delete the other cluster's objects as they expire here. IF THAT CLUSTER STILL RUNS, IT LOSES RECORDS.")
        private boolean takesOver;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            String url = RemoteStoragePlace.urlOf(place);
            RestoreAdmin restores = cluster.admin().restores();
            RestoredCluster restored;
            try (var _ = WaitNotice.of(
                    context.err(),
                    isMeant ? "restoring the cluster" : "planning the restore",
                    () -> restores.clusterRestoreStep().orElse(""))) {
                restored = isMeant
                        ? restores.restoreCluster(
                                url, takesOver ? RestoreAdmin.SourceObjects.TAKE_OVER : RestoreAdmin.SourceObjects.KEEP)
                        : restores.planClusterRestore(url);
            }
            ClusterOutcome json = new ClusterOutcome(
                    isMeant,
                    restored.sourceClusterId(),
                    restored.isTakenOver(),
                    restored.contents().map(RestoreCommands::json),
                    restored.notes(),
                    RestoreRiskFormatter.json(restored.groupsAtRisk()));
            return CliCommandResult.of(json, out -> {
                restored.contents().ifPresent(contents -> print(restored.sourceClusterId(), contents, out));
                restored.notes().forEach(note -> out.println("note: " + note));
                restored.contents().ifPresent(contents -> out.println("note: " + SKIPPED_OFFSETS));
                RestoreRiskFormatter.lines(restored.groupsAtRisk()).forEach(out::println);
                out.println(outcome(restored));
            });
        }

        private String outcome(RestoredCluster restored) {
            if (!isMeant && restored.contents().isPresent()) {
                return "nothing was changed; add --execute to restore this";
            }
            return (restored.contents().isPresent() ? "restored" : "already restored") + " from cluster "
                    + restored.sourceClusterId()
                    + (restored.isTakenOver()
                            ? ", whose objects are taken over"
                            : "; its objects are never deleted from here until you run this with --execute --take-over");
        }
    }

    private static Backup json(BackupContents contents) {
        return new Backup(
                contents.metadataSaved(),
                contents.offsetsSaved(),
                contents.topics().stream().map(RestoreCommands::json).toList(),
                contents.userCount(),
                contents.aclCount(),
                contents.quotaCount(),
                contents.groupCount(),
                contents.queueCount(),
                contents.schemaCount());
    }

    private static void print(String source, BackupContents contents, CommandOutputStream out) {
        out.println("backup of cluster " + source);
        out.println("metadata, saved " + ago(contents.metadataSaved()) + ": "
                + Amount.of(contents.topics().size(), "topic") + ", "
                + Amount.of(contents.userCount(), "user") + ", " + Amount.of(contents.aclCount(), "ACL") + ", "
                + Amount.of(contents.quotaCount(), "quota"));
        out.println(contents.offsetsSaved()
                .map(saved -> "offsets, saved " + ago(saved) + ": " + Amount.of(contents.groupCount(), "group") + ", "
                        + Amount.of(contents.queueCount(), "queue"))
                .orElse("no offsets were saved"));
        if (contents.schemaCount() > 0) {
            out.println("schema registry: " + Amount.of(contents.schemaCount(), "schema"));
        }
        out.print(table(contents.topics()));
        List<String> empty = contents.topics().stream()
                .filter(topic -> topic.newestEnd().isEmpty())
                .map(RestoredTopic::name)
                .toList();
        if (!empty.isEmpty()) {
            out.println("without records in remote storage, and so empty: " + String.join(", ", empty));
        }
    }

    private static TextTable table(List<RestoredTopic> topics) {
        TextTable table =
                new TextTable("TOPIC", "PARTITIONS", "EMPTY", "REPLICAS", "BYTES", "OLDEST-END", "NEWEST-END");
        topics.forEach(topic -> table.row(
                topic.name(),
                topic.partitionCount(),
                topic.emptyPartitionCount(),
                topic.replicationFactor(),
                topic.sizeBytes(),
                topic.oldestEnd().map(RestoreCommands::ago).orElse("-"),
                topic.newestEnd().map(RestoreCommands::ago).orElse("-")));
        return table;
    }

    private static String ago(Instant time) {
        return Amount.ofSeconds(
                        Math.max(0, Duration.between(time, Instant.now()).toSeconds())) + " ago";
    }

    private static TopicRow json(RestoredTopic topic) {
        return new TopicRow(
                topic.name(),
                topic.id(),
                topic.partitionCount(),
                topic.replicationFactor(),
                topic.emptyPartitionCount(),
                topic.sizeBytes(),
                topic.oldestEnd(),
                topic.newestEnd());
    }
}
