package io.lograft.cli.reassign;

import io.lograft.broker.report.Json;
import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code partition reassign execute}: validates and starts the reassignments in a JSON file. */
@Command(
        name = "execute",
        description = {
            "Start the reassignments in a file. The whole file is checked first.",
            "The brokers continue even if this command ends. To change the throttle, run it again with another"
                    + " --throttle."
        },
        footer = {"", "Example:", "  lograft partition reassign execute --file plan.json --wait"})
final class ReassignExecuteCommand extends ReplicaMoveSubcommand {
    @Option(
            names = {"--file", "--reassignment-json-file"},
            required = true,
            paramLabel = "FILE",
            description = "JSON like"
                    + " {\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,2,4]}]}."
                    + " Pass - to read it from standard input.")
    private String file;

    @Option(
            names = "--throttle",
            converter = ByteRateConverter.class,
            paramLabel = "BYTES_PER_SECOND",
            description = "The total rate at which each leader sends to new replicas. Default: no limit.")
    private Long throttle;

    @Option(
            names = "--keep-throttles",
            hidden = true,
            description = "Leave running moves their throttles, as Kafka's tool does without --throttle.")
    private boolean keepsThrottles;

    @Option(names = "--wait", description = "Show the progress, and return when all moves are done.")
    private boolean isWaiting;

    @Option(names = "--dry-run", description = "Check, and change nothing.")
    private boolean isDryRun;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        ReassignmentOptions options = ReassignmentOptions.unlimited().withThrottle(throttle(throttle));
        Map<TopicPartition, List<Integer>> targets = ReassignmentFile.assignment(file);
        Map<TopicPartition, List<Integer>> previous = settled(cluster, targets.keySet());
        List<ReassignmentOutcome> checked = cluster.admin().reassignPartitions(targets, options.validateOnly());
        boolean isBegun = !isDryRun && checked.stream().allMatch(ReassignmentOutcome::isAccepted);
        List<ReassignmentOutcome> outcomes = isBegun ? begin(cluster, targets, options) : checked;
        // A person sees the moves before the wait. A program gets one document at the end.
        context.print(CliCommandResult.onlyAsText(out -> print(out, previous, targets, outcomes, isBegun)));
        try {
            failOnRefusal(outcomes, isBegun);
            if (isBegun && isWaiting) {
                await(context, cluster, targets);
                context.print(CliCommandResult.onlyAsText(
                        out -> out.println(Amount.present(targets.size(), "partition") + " as in the file")));
            }
        } finally {
            context.print(CliCommandResult.onlyAsDocument(json(previous, targets, outcomes)));
        }
        return CliCommandResult.NONE;
    }

    /** A request has one throttle for all its partitions, so each throttle that is kept needs a request of its own. */
    private List<ReassignmentOutcome> begin(
            Lograft cluster, Map<TopicPartition, List<Integer>> targets, ReassignmentOptions options) {
        if (!keepsThrottles) {
            return cluster.admin().reassignPartitions(targets, options);
        }
        Map<TopicPartition, Long> running = runningThrottles(cluster, targets.keySet());
        Map<Long, Map<TopicPartition, List<Integer>>> byThrottle = new LinkedHashMap<>();
        targets.forEach((partition, replicas) -> {
            long rate = running.getOrDefault(partition, options.throttleBytesPerSecond());
            byThrottle.computeIfAbsent(rate, first -> new LinkedHashMap<>()).put(partition, replicas);
        });
        List<ReassignmentOutcome> outcomes = new ArrayList<>();
        byThrottle.forEach((rate, moves) ->
                outcomes.addAll(cluster.admin().reassignPartitions(moves, options.withThrottle(rate))));
        return outcomes;
    }

    /** Returns the throttles of the running moves in the topics of these partitions. */
    private static Map<TopicPartition, Long> runningThrottles(Lograft cluster, Collection<TopicPartition> partitions) {
        List<String> names =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        Map<TopicPartition, Long> throttles = new HashMap<>();
        for (TopicDescription topic : cluster.admin().describeTopics(names)) {
            for (TopicDescription.Partition partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.number());
                partition.reassignment().ifPresent(move -> throttles.put(name, move.throttleBytesPerSecond()));
            }
        }
        return throttles;
    }

    /** The replicas that partitions have once their moves are done; throws where one of them does not exist. */
    static Map<TopicPartition, List<Integer>> settled(Lograft cluster, Collection<TopicPartition> partitions) {
        Map<String, List<TopicDescription.Partition>> known = new LinkedHashMap<>();
        TreeSet<String> names = new TreeSet<>();
        partitions.forEach(partition -> names.add(partition.topic()));
        cluster.admin().describeTopics(names).forEach(topic -> known.put(topic.name(), topic.partitions()));
        Map<TopicPartition, List<Integer>> settled = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            List<TopicDescription.Partition> ofTopic = known.get(partition.topic());
            settled.put(
                    partition,
                    ofTopic.stream()
                            .filter(described -> described.number() == partition.partition())
                            .findFirst()
                            .orElseThrow(() -> new LograftException(
                                    ErrorCode.UNKNOWN_PARTITION,
                                    "topic '" + partition.topic() + "' has " + Amount.of(ofTopic.size(), "partition")
                                            + ", no " + partition.partition()))
                            .settledReplicas());
        }
        return settled;
    }

    private static void failOnRefusal(List<ReassignmentOutcome> outcomes, boolean isBegun) {
        List<LograftException> refusals =
                outcomes.stream().flatMap(outcome -> outcome.refusal().stream()).toList();
        if (!refusals.isEmpty()) {
            throw new CliFailure(
                    refusals.get(0).code().name(),
                    (isBegun
                                    ? refusals.size() + " of " + Amount.past(outcomes.size(), "partition")
                                            + " refused: "
                                    : "nothing was changed: ")
                            + refusals.get(0).reason());
        }
    }

    static void await(CliContext context, Lograft cluster, Map<TopicPartition, List<Integer>> targets)
            throws InterruptedException {
        try (ReassignmentProgressPrinter progress = new ReassignmentProgressPrinter("reassign", context.err())) {
            progress.await(
                    cluster.admin(),
                    ReassignmentLister.inProgress(cluster.admin(), targets::containsKey),
                    targets::containsKey);
        }
        List<TopicPartition> others = targets.keySet().stream().toList();
        Map<TopicPartition, List<Integer>> now = settled(cluster, others);
        others = others.stream()
                .filter(partition -> !now.get(partition).equals(targets.get(partition)))
                .toList();
        ReassignStatusCommand.failOnDifferent(others, targets.size());
    }

    private void print(
            CommandOutputStream out,
            Map<TopicPartition, List<Integer>> previous,
            Map<TopicPartition, List<Integer>> targets,
            List<ReassignmentOutcome> outcomes,
            boolean isBegun) {
        out.println("Current assignment, to go back to:");
        out.println(Json.write(ReassignmentFile.json(previous)));
        out.println();
        TextTable table = new TextTable("TOPIC", "PARTITION", "FROM", "TO", "RESULT");
        for (ReassignmentOutcome outcome : outcomes) {
            TopicPartition partition = outcome.topicPartition();
            boolean isSame = previous.get(partition).equals(targets.get(partition));
            table.row(
                    partition.topic(),
                    partition.partition(),
                    TextTable.numbers(previous.get(partition)),
                    TextTable.numbers(targets.get(partition)),
                    outcome.refusal()
                            .map(LograftException::getMessage)
                            .orElse(isSame ? "as it is" : isBegun ? "begun" : "possible"));
        }
        out.print(table);
        if (isDryRun) {
            out.println("nothing was changed");
        } else if (isBegun && !isWaiting) {
            out.println("partition reassign status shows the progress");
        }
    }

    private ReassignJson.Executed json(
            Map<TopicPartition, List<Integer>> previous,
            Map<TopicPartition, List<Integer>> targets,
            List<ReassignmentOutcome> outcomes) {
        return new ReassignJson.Executed(
                isDryRun,
                throttle(throttle),
                ReassignmentFile.json(previous),
                outcomes.stream()
                        .map(outcome -> ReassignJson.PartitionResult.of(outcome, targets))
                        .toList());
    }
}
