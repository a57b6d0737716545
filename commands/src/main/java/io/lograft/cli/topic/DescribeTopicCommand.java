package io.lograft.cli.topic;

import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.PartitionStateWords;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CliSettingsPrinter;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code topic describe}: shows each partition's leader, replicas, ISR and offsets. */
@Command(
        name = "describe",
        description = {
            "Show the partitions of topics: leader, replicas, ISR and log.",
            "With --output json, you get an object if you name one topic, and otherwise an array."
        },
        footer = {
            "",
            "Examples:",
            "  lograft topic describe orders --all-settings",
            "  lograft topic describe --under-replicated"
        })
final class DescribeTopicCommand extends ConnectedCommand {
    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Names of topics. Default: all.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--all", description = "All topics, unless you name some.")
    private boolean isAll;

    @Option(names = "--partition", paramLabel = "P", description = "Only the partition of this number.")
    private Integer number;

    @Option(
            names = "--offline",
            description = "Only partitions without a leader. If you combine these four filters, any of them may match.")
    private boolean showsOffline;

    @Option(names = "--below-minimum", description = "Only partitions that refuse records with acks=all.")
    private boolean showsBelowMinimum;

    @Option(names = "--under-replicated", description = "Only partitions with a replica that is not in sync.")
    private boolean showsUnderReplicated;

    @Option(names = "--moving", description = "Only partitions that are being reassigned.")
    private boolean showsMoving;

    @Option(names = "--all-settings", description = "Show every effective setting, and where its value comes from.")
    private boolean showsAllSettings;

    private ClusterFindings findings;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (number != null && (isAll || names.size() != 1)) {
            throw new CliFailure(CliFailure.USAGE, "a partition can be given only with a single topic");
        }
        Admin admin = cluster.admin();
        // Named topics need only their leaders, so they do not wait for other brokers.
        List<TopicDescription> described =
                names.isEmpty() ? admin.describeReplicas(names) : admin.describeLeaders(names);
        findings = new ClusterFindingsCollector(admin, context.findingRules()).ofTopics(described);
        List<TopicDescription> topics = names.isEmpty()
                ? described.stream()
                        .filter(topic -> !shown(topic).isEmpty())
                        .sorted(Comparator.comparing(TopicDescription::name))
                        .toList()
                : described;
        if (number != null
                && (number < 0 || number >= topics.get(0).partitions().size())) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION, "no partition " + number + " of topic '" + names.get(0) + "'");
        }
        Map<String, List<Operations.Setting>> settings = new HashMap<>();
        if (showsAllSettings) {
            ConcurrentCalls.stream(
                    topics,
                    topic -> Map.entry(topic.name(), admin.operations().topicSettings(topic.name())),
                    found -> settings.put(found.getKey(), found.getValue()));
        }

        List<TopicJson.Described> documents = topics.stream()
                .map(topic -> json(topic, Optional.ofNullable(settings.get(topic.name()))))
                .toList();
        Consumer<CommandOutputStream> text =
                out -> topics.forEach(topic -> print(out, topic, settings.get(topic.name())));
        return names.size() == 1 && !isAll
                ? CliCommandResult.of(documents.getFirst(), text)
                : CliCommandResult.of(documents, text);
    }

    private List<TopicDescription.Partition> shown(TopicDescription topic) {
        boolean isFiltered = showsOffline || showsBelowMinimum || showsUnderReplicated || showsMoving;
        return topic.partitions().stream()
                .filter(partition -> number == null || partition.number() == number)
                .filter(partition -> !isFiltered
                        || (showsOffline && has(Problem.OFFLINE, topic, partition))
                        || (showsBelowMinimum && has(Problem.BELOW_MINIMUM, topic, partition))
                        || (showsUnderReplicated && has(Problem.UNDER_REPLICATED, topic, partition))
                        || (showsMoving && partition.reassignment().isPresent()))
                .toList();
    }

    private void print(CommandOutputStream out, TopicDescription topic, List<Operations.Setting> settings) {
        out.println("topic " + topic.name() + ", id " + topic.id() + ", "
                + Amount.of(topic.partitions().size(), "partition"));
        if (showsAllSettings) {
            out.print(CliSettingsPrinter.table(settings));
        } else {
            new TreeMap<>(topic.configs()).forEach((key, value) -> out.println(key + "=" + value));
        }
        TextTable table = new TextTable(
                "PARTITION",
                "LEADER",
                "EPOCH",
                "REPLICAS",
                "ISR",
                "LOG-START",
                "HIGH-WATERMARK",
                "LOG-END",
                "BYTES",
                "STATE");
        shown(topic)
                .forEach(partition -> table.row(
                        partition.number(),
                        partition.isOffline() ? "-" : partition.leader(),
                        partition.leaderEpoch(),
                        TextTable.numbers(partition.replicas()),
                        TextTable.numbers(partition.isr()),
                        cell(partition, TopicDescription.Log::logStart),
                        cell(partition, TopicDescription.Log::highWatermark),
                        cell(partition, TopicDescription.Log::logEnd),
                        cell(partition, TopicDescription.Log::sizeBytes),
                        ClusterJson.state(partition, findings.ofPartition(topic, partition))));
        out.print(table);
        shown(topic).stream().filter(TopicDescription.Partition::isOffline).forEach(partition -> {
            printCandidates(out, partition, "eligible", partition.eligible());
            printCandidates(out, partition, "doubtful", partition.doubtful());
        });
        printRemote(out, shown(topic));
        unexplained(topic)
                .forEach(finding -> out.println("partition "
                        + finding.partition().orElseThrow().partition() + " " + finding.sentence(findings.now())));
        shown(topic).stream()
                .filter(ClusterJson::isHeldBack)
                .forEach(partition -> out.println("partition " + partition.number()
                        + " has an open transaction; its last stable offset is "
                        + cell(partition, TopicDescription.Log::lastStableOffset)));
    }

    /** Prints the replicas outside the ISR that the election of an offline partition depends on. */
    private static void printCandidates(
            CommandOutputStream out, TopicDescription.Partition partition, String standing, List<Integer> brokers) {
        if (!brokers.isEmpty()) {
            out.println("partition " + partition.number() + " has " + standing + " replicas: "
                    + TextTable.numbers(brokers));
        }
    }

    private boolean has(Problem kind, TopicDescription topic, TopicDescription.Partition partition) {
        return findings.ofPartition(topic, partition).stream().anyMatch(finding -> finding.kind() == kind);
    }

    /** Returns the findings whose cause the table does not show. */
    private List<Finding> unexplained(TopicDescription topic) {
        return shown(topic).stream()
                .flatMap(partition -> findings.ofPartition(topic, partition).stream())
                .filter(PartitionStateWords::needsSentence)
                .toList();
    }

    private static void printRemote(CommandOutputStream out, List<TopicDescription.Partition> partitions) {
        TextTable table = new TextTable("PARTITION", "LOCAL-START", "REMOTE-END", "REMOTE-BYTES");
        boolean hasRows = false;
        for (TopicDescription.Partition partition : partitions) {
            TopicDescription.Remote remote =
                    partition.log().flatMap(TopicDescription.Log::remote).orElse(null);
            if (remote != null) {
                table.row(partition.number(), remote.localStart(), remote.end(), remote.sizeBytes());
                hasRows = true;
            }
        }
        if (hasRows) {
            out.println("in remote storage:");
            out.print(table);
        }
    }

    private static String cell(TopicDescription.Partition partition, ToLongFunction<TopicDescription.Log> value) {
        return partition.log().map(log -> Long.toString(value.applyAsLong(log))).orElse("-");
    }

    private TopicJson.Described json(TopicDescription topic, Optional<List<Operations.Setting>> settings) {
        return new TopicJson.Described(
                topic.name(),
                topic.id(),
                topic.isInternal(),
                new TreeMap<>(topic.configs()),
                shown(topic).stream()
                        .map(partition -> ClusterJson.partition(partition, findings.ofPartition(topic, partition)))
                        .toList(),
                unexplained(topic).stream().map(Finding::described).toList(),
                settings);
    }
}
