package io.lograft.cli.topic;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CliSettingsPrinter;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicListing;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code topic …}: the CLI commands that create, list, describe, alter and delete topics. */
@Command(
        name = "topic",
        description = "Create, list, describe, change, delete and restore topics, and delete their oldest records.",
        subcommands = {
            TopicCommand.Create.class,
            TopicCommand.ListTopics.class,
            DescribeTopicCommand.class,
            TopicCommand.Violations.class,
            TopicCommand.Alter.class,
            TopicCommand.AddPartitions.class,
            TopicCommand.Delete.class,
            TopicCommand.DeleteRecords.class,
            ElectLeaderCommand.class
        })
public final class TopicCommand extends ParentOnlyCommand {

    /** {@code topic create}. */
    @Command(
            name = "create",
            description = "Create a topic.",
            footer = {
                "",
                "Settings are Kafka's: retention.ms, retention.bytes, cleanup.policy, min.insync.replicas, …",
                "",
                "Examples:",
                "  lograft topic create orders --partitions 6 --replicas 3",
                "  lograft topic create prices -c cleanup.policy=compact -c min.insync.replicas=2"
            })
    static final class Create extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        private String name;

        @Option(
                names = {"-p", "--partitions"},
                paramLabel = "PARTITIONS",
                description = "Number of partitions. Default: the cluster's num.partitions.")
        private Integer partitions;

        @Option(
                names = {"-r", "--replicas"},
                paramLabel = "REPLICAS",
                description = "Replicas of each partition. Default: the cluster's default.replication.factor.")
        private Integer replicas;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "KEY=VALUE",
                description = "A setting of the topic, such as retention.ms=7d; may be repeated.")
        private Map<String, String> configs = new LinkedHashMap<>();

        @Option(names = "--if-not-exists", description = "Do nothing if the topic already exists.")
        private boolean isOnlyNew;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
            Optional<TopicListing> existing = isOnlyNew ? find(cluster, name) : Optional.empty();
            if (existing.isPresent()) {
                return CliCommandResult.of(
                        new TopicJson.Created(TopicJson.Listed.of(existing.get()), false),
                        "topic " + name + " exists already");
            }
            RetryingTopicCreator creation = new RetryingTopicCreator(cluster.admin(), newTopic());
            TopicListing created;
            // Kafka's tool, which has its own credentials, prints nothing while it waits.
            try (var _ = context.credentialsOverride().isPresent()
                    ? null
                    : WaitNotice.of(context.err(), "creating topic " + name, creation::stage)) {
                created = creation.create();
                creation.awaitLeaders(created).ifPresent(doubt -> context.err().println("warning: " + doubt));
            }
            CliSettingsPrinter.noteTimes(context, configs);
            return CliCommandResult.of(
                            new TopicJson.Created(TopicJson.Listed.of(created), true),
                            "created topic " + created.name() + " with "
                                    + Amount.of(created.partitionCount(), "partition") + " of "
                                    + Amount.of(created.replicationFactor(), "replica"))
                    .then(() -> {
                        if (!created.warning().isEmpty()) {
                            context.err().println("warning: " + created.warning());
                        }
                    });
        }

        /** To the cluster a zero means its default, which a user who types 0 does not want. */
        private NewTopic newTopic() {
            if (partitions != null && partitions == 0) {
                throw new LograftException(ErrorCode.INVALID_PARTITION_COUNT, "a topic cannot have 0 partitions");
            }
            if (replicas != null && replicas == 0) {
                throw new LograftException(ErrorCode.INVALID_REPLICATION_FACTOR, "a partition cannot have 0 replicas");
            }
            return new NewTopic(name, partitions == null ? 0 : partitions, replicas == null ? 0 : replicas, configs);
        }
    }

    /** {@code topic list}. */
    @Command(
            name = "list",
            description = "List all topics.",
            footer = {"", "Example:", "  lograft topic list -o json"})
    static final class ListTopics extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            List<TopicListing> topics = cluster.admin().listTopics();
            TextTable table = new TextTable("NAME", "PARTITIONS", "REPLICAS");
            topics.forEach(topic -> table.row(topic.name(), topic.partitionCount(), topic.replicationFactor()));
            return CliCommandResult.of(topics.stream().map(TopicJson.Listed::of).toList(), table);
        }
    }

    /** {@code topic violations}. */
    @Command(
            name = "violations",
            description = "List the topics that break a topic.policy.* setting. They keep working.",
            footer = {"", "Example:", "  lograft topic violations"})
    static final class Violations extends ConnectedCommand {
        private record Broken(String topic, String rule, String allowed, String found) {}

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            List<Broken> all = cluster.admin().operations().policyViolations().stream()
                    .map(one -> new Broken(one.topic(), one.rule(), one.allowed(), one.found()))
                    .toList();
            TextTable table = new TextTable("TOPIC", "RULE", "ALLOWED", "FOUND");
            all.forEach(one -> table.row(one.topic(), one.rule(), one.allowed(), one.found()));
            return all.isEmpty()
                    ? CliCommandResult.of(all, out -> out.println("no topic breaks a policy"))
                    : CliCommandResult.of(all, table);
        }
    }

    /** {@code topic alter}. */
    @Command(
            name = "alter",
            description = "Change the settings of a topic.",
            footer = {"", "Example:", "  lograft topic alter orders -c retention.ms=3d"})
    static final class Alter extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        private String name;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "KEY=VALUE",
                description = "A setting and its new value; may be repeated.")
        private Map<String, String> configs = new LinkedHashMap<>();

        @Option(
                names = "--remove",
                paramLabel = "KEY",
                description = "A setting to remove, so that the brokers' default applies again; may be repeated.")
        private List<String> removed = new ArrayList<>();

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            if (configs.isEmpty() && removed.isEmpty()) {
                throw new CliFailure(CliFailure.USAGE, "nothing to change: give -c KEY=VALUE or --remove KEY");
            }
            TopicListing topic = cluster.admin().alterTopic(name, configs, removed);
            removed.stream()
                    .filter(key -> !SettingTable.ofTopics().containsKey(key))
                    .forEach(key ->
                            context.err().println("note: topics have no setting " + TerminalEscaper.escapeLine(key)));
            CliSettingsPrinter.noteTimes(context, configs);
            return CliCommandResult.of(TopicJson.Listed.of(topic), "changed topic " + topic.name());
        }
    }

    /** {@code topic delete-records}. */
    @Command(
            name = "delete-records",
            description = "Delete the records of a partition below an offset. This cannot be undone.",
            footer = {"", "Example:", "  lograft topic delete-records orders:3 --before 1000"})
    static final class DeleteRecords extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        private String name;

        @Option(names = "--partition", paramLabel = "P", required = true, description = "Number of the partition.")
        private int partition;

        @Option(
                names = "--before",
                paramLabel = "OFFSET",
                required = true,
                description = "The first offset to keep; -1 deletes all committed records.")
        private long before;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            TopicPartition requested = CliContext.partition(name, partition);
            long logStart =
                    cluster.admin().deleteRecords(Map.of(requested, before)).getOrDefault(requested, -1L);
            return CliCommandResult.of(
                    new TopicJson.LogStart(name, partition, logStart),
                    name + "-" + partition + " starts at offset " + logStart);
        }
    }

    /** {@code topic add-partitions}. */
    @Command(
            name = "add-partitions",
            description = "Increase the number of partitions of a topic.",
            footer = {"", "Example:", "  lograft topic add-partitions orders --to 12"})
    static final class AddPartitions extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        private String name;

        @Option(
                names = {"--to", "--partitions"},
                paramLabel = "N",
                required = true,
                description = "The new total number of partitions.")
        private int count;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            TopicListing topic = cluster.admin().addPartitions(name, count);
            return CliCommandResult.of(TopicJson.Listed.of(topic), out -> {
                        out.println("topic " + topic.name() + " has " + Amount.of(topic.partitionCount(), "partition"));
                        context.err()
                                .println(
                                        "note: records with a key may now go to a different partition than earlier records"
                                                + " with that key");
                    })
                    .then(() -> context.catalog()
                            .partitionWarnings()
                            .forEach(warning -> warning.print(context, cluster.admin(), name)));
        }
    }

    /** {@code topic delete}. */
    @Command(
            name = "delete",
            description = "Delete a topic with all its records.",
            footer = {
                "",
                "If it has remote.storage.enable=true, \"topic restore\" can bring it back for a while.",
                "",
                "Example:",
                "  lograft topic delete orders"
            })
    static final class Delete extends ConnectedCommand {
        @Parameters(paramLabel = "NAME", description = "Name of the topic.")
        private String name;

        @Option(names = "--if-exists", description = "Do nothing if the topic does not exist.")
        private boolean isOnlyExisting;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Optional<TopicDescription> described = describe(cluster);
            boolean isGone =
                    isOnlyExisting && described.isEmpty() && find(cluster, name).isEmpty();
            boolean isRestorable = described
                    .filter(topic -> Boolean.parseBoolean(topic.configs().get("remote.storage.enable")))
                    .isPresent();
            if (!isGone) {
                cluster.admin().deleteTopic(name);
            }
            return CliCommandResult.of(
                            new CliCommandResult.Deleted(isGone ? Optional.empty() : Optional.of(name)),
                            isGone ? "there is no topic " + name : "deleted topic " + name)
                    .then(() -> {
                        if (isRestorable) {
                            context.err()
                                    .println("note: it can be restored for remote.storage.delete.delay.ms,"
                                            + " a day by default; to undo this, run: "
                                            + context.againstThisCluster(ShellCommand.lograft("topic restore")
                                                    .argument(name)));
                        }
                    });
        }

        private Optional<TopicDescription> describe(Lograft cluster) {
            try {
                return Optional.of(cluster.admin().describeTopics(List.of(name)).getFirst());
            } catch (LograftException e) {
                if (e.code() == ErrorCode.UNAVAILABLE) {
                    throw e;
                }
                // A topic that cannot be described may still be deleted, and the deletion reports its own failure.
                return Optional.empty();
            }
        }
    }

    private static Optional<TopicListing> find(Lograft cluster, String name) {
        return cluster.admin().listTopics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }
}
