package io.lograft.cli.reassign;

import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.reassign.ReassignmentOutcome;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code partition reassign cancel}: cancels reassignments, so that partitions return to their previous replicas. */
@Command(
        name = "cancel",
        description = {
            "Cancel reassignments: partitions return to their previous replicas.",
            "Partitions of a file or topic that are not being reassigned are ignored."
        },
        footer = {"", "Example:", "  lograft partition reassign cancel --topic orders:3"})
final class ReassignCancelCommand extends ReplicaMoveSubcommand {
    @ArgGroup(multiplicity = "1")
    private Selection which;

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "With --topic: only this partition; may be repeated.")
    private List<Integer> numbers = new ArrayList<>();

    /** The options that select the reassignments. Exactly one is required. */
    static final class Selection {
        @Option(
                names = {"--file", "--reassignment-json-file"},
                required = true,
                paramLabel = "FILE",
                description = "The partitions of this file.")
        private String file;

        @Option(names = "--topic", required = true, paramLabel = "NAME", description = "The partitions of this topic.")
        private String topic;

        @Option(names = "--all", required = true, description = "All reassignments in the cluster.")
        private boolean isAll;
    }

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (!numbers.isEmpty() && which.topic == null) {
            throw wrongUsage("--partition goes with --topic");
        }
        Map<TopicPartition, List<Integer>> former = new TreeMap<>();
        Collection<TopicPartition> requested = selectPartitions(cluster, former);
        List<ReassignmentOutcome> outcomes =
                requested.isEmpty() ? List.of() : cluster.admin().cancelReassignments(requested);
        return CliCommandResult.of(
                        new ReassignJson.Cancelled(outcomes.stream()
                                .map(outcome -> ReassignJson.PartitionResult.of(outcome, former))
                                .toList()),
                        out -> {
                            if (outcomes.isEmpty()) {
                                out.println("no reassignment is in progress");
                            } else {
                                out.print(table(outcomes, former));
                            }
                        })
                .then(() -> failOnRefusal(outcomes));
    }

    private static TextTable table(List<ReassignmentOutcome> outcomes, Map<TopicPartition, List<Integer>> former) {
        TextTable table = new TextTable("TOPIC", "PARTITION", "RESULT");
        outcomes.forEach(outcome -> table.row(
                outcome.topicPartition().topic(),
                outcome.topicPartition().partition(),
                outcome.refusal()
                        .map(LograftException::getMessage)
                        .orElseGet(() -> "cancelled, back to " + formerReplicasText(former, outcome))));
        return table;
    }

    private static String formerReplicasText(Map<TopicPartition, List<Integer>> former, ReassignmentOutcome outcome) {
        return TextTable.numbers(former.getOrDefault(outcome.topicPartition(), List.of()));
    }

    /** Returns the partitions to cancel, and puts their previous replicas in {@code former}. */
    private Collection<TopicPartition> selectPartitions(Lograft cluster, Map<TopicPartition, List<Integer>> former) {
        Collection<TopicPartition> named = new LinkedHashSet<>();
        if (which.file != null) {
            named.addAll(ReassignmentFile.assignment(which.file).keySet());
        }
        numbers.forEach(number -> named.add(CliContext.partition(which.topic, number)));
        if (which.topic != null) {
            cluster.admin().describeTopics(List.of(which.topic)); // One that does not exist is a mistake.
        }
        List<PartitionMoveProgress> moves = ReassignmentLister.inProgress(
                cluster.admin(),
                partition -> which.isAll
                        || (named.isEmpty() ? partition.topic().equals(which.topic) : named.contains(partition)));
        moves.forEach(move -> former.put(move.partition(), move.reassignment().formerReplicas()));
        // For partitions named one by one, the cluster itself reports that there is nothing to cancel.
        return numbers.isEmpty() ? former.keySet() : named;
    }

    /** A reassignment that has just finished is no failure, unless it was named by itself. */
    private void failOnRefusal(List<ReassignmentOutcome> outcomes) {
        outcomes.stream()
                .flatMap(outcome -> outcome.refusal().stream())
                .filter(why -> !numbers.isEmpty() || why.code() != ErrorCode.NO_REASSIGNMENT)
                .findFirst()
                .ifPresent(why -> {
                    throw why;
                });
    }
}
