package io.lograft.cli.reassign;

import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code partition reassign status}: shows the reassignments in progress, or compares the current assignment with a
 * file.
 */
@Command(
        name = "status",
        description = {
            "Show the reassignments in progress.",
            "With --file, the exit status is 1 if a partition differs from the file and is not being" + " reassigned."
        },
        footer = {"", "Example:", "  lograft partition reassign status --wait"})
final class ReassignStatusCommand extends ReplicaMoveSubcommand {
    private static final int NAMES_MAX = 5;

    @Option(
            names = {"--file", "--reassignment-json-file"},
            paramLabel = "FILE",
            description = "Show whether the partitions in this file have the replicas that it lists.")
    private String file;

    @Option(names = "--topic", paramLabel = "NAME", description = "Partitions of this topic; may be repeated.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--wait", description = "Show the progress, and return when no reassignment is in progress.")
    private boolean isWaiting;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        Map<TopicPartition, List<Integer>> wanted = file == null ? Map.of() : ReassignmentFile.assignment(file);
        if (!topics.isEmpty()) {
            cluster.admin().describeTopics(topics); // One that does not exist is a mistake, and no end of its moves.
        }
        Set<String> names = Set.copyOf(topics);
        Predicate<TopicPartition> isSelected = partition -> (file == null || wanted.containsKey(partition))
                && (names.isEmpty() || names.contains(partition.topic()));
        List<PartitionMoveProgress> moves = ReassignmentLister.inProgress(cluster.admin(), isSelected);
        if (isWaiting) {
            try (ReassignmentProgressPrinter progress = new ReassignmentProgressPrinter("reassign", context.err())) {
                progress.await(cluster.admin(), moves, isSelected);
            }
            moves = List.of();
        }
        Map<TopicPartition, List<Integer>> checked = new LinkedHashMap<>(wanted);
        checked.keySet().removeIf(isSelected.negate());
        return result(cluster, moves, checked);
    }

    private CliCommandResult result(
            Lograft cluster, List<PartitionMoveProgress> moves, Map<TopicPartition, List<Integer>> wanted) {
        Map<TopicPartition, List<Integer>> settled =
                wanted.isEmpty() ? Map.of() : ReassignExecuteCommand.settled(cluster, wanted.keySet());
        List<TopicPartition> different = wanted.keySet().stream()
                .filter(partition -> !settled.get(partition).equals(wanted.get(partition)))
                .toList();
        return CliCommandResult.of(json(moves, wanted, settled), out -> {
                    if (moves.isEmpty()) {
                        out.println("no reassignment is in progress");
                    } else {
                        out.print(table(moves, cluster.admin().describeCluster()));
                    }
                    if (!wanted.isEmpty()) {
                        out.print(table(moves, wanted, settled));
                    }
                })
                .then(() -> failOnDifferent(different, wanted.size()));
    }

    /** Throws if any partition differs from the file. */
    static void failOnDifferent(List<TopicPartition> different, int all) {
        if (!different.isEmpty()) {
            throw new CliFailure(
                    "NO_REASSIGNMENT",
                    different.size() + " of " + Amount.present(all, "partition")
                            + " not as in the file, nor on the way there: " + names(different));
        }
    }

    /** Formats the first few partition names for a message. */
    static String names(List<TopicPartition> partitions) {
        return partitions.stream()
                        .limit(NAMES_MAX)
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(", "))
                + (partitions.size() > NAMES_MAX ? ", and " + (partitions.size() - NAMES_MAX) + " more" : "");
    }

    private static TextTable table(List<PartitionMoveProgress> moves, ClusterDescription cluster) {
        TextTable table = new TextTable(
                "TOPIC", "PARTITION", "FROM", "TO", "JOINING", "COPIED-%", "BYTES-LEFT", "IN-SYNC", "THROTTLE", "NOTE");
        for (PartitionMoveProgress move : moves) {
            String note = move.blockedReason(cluster).orElse("-");
            if (move.joining().isEmpty()) {
                row(table, move, Optional.empty(), note);
            }
            move.joining().forEach(joining -> row(table, move, Optional.of(joining), note));
        }
        return table;
    }

    private static void row(
            TextTable table, PartitionMoveProgress move, Optional<PartitionMoveProgress.Joining> joining, String note) {
        long throttle = move.reassignment().throttleBytesPerSecond();
        table.row(
                move.partition().topic(),
                move.partition().partition(),
                TextTable.numbers(move.reassignment().formerReplicas()),
                TextTable.numbers(move.reassignment().targetReplicas()),
                joining.map(PartitionMoveProgress.Joining::brokerId)
                        .map(String::valueOf)
                        .orElse("-"),
                known(joining.map(PartitionMoveProgress.Joining::percent).orElse(-1)),
                known(joining.map(PartitionMoveProgress.Joining::bytesLeft).orElse(-1L)),
                joining.map(replica -> replica.isInSync() ? "yes" : "no").orElse("-"),
                throttle == 0 ? "-" : throttle,
                note);
    }

    private static Object known(long number) {
        return number < 0 ? "-" : number;
    }

    private static TextTable table(
            List<PartitionMoveProgress> moves,
            Map<TopicPartition, List<Integer>> wanted,
            Map<TopicPartition, List<Integer>> settled) {
        TextTable table = new TextTable("TOPIC", "PARTITION", "IN-FILE", "STATE");
        wanted.forEach((partition, replicas) -> table.row(
                partition.topic(),
                partition.partition(),
                TextTable.numbers(replicas),
                switch (state(partition, moves, wanted, settled)) {
                    case "done" -> "done";
                    case "in-progress" -> "in progress";
                    default -> "not as in the file: " + TextTable.numbers(settled.get(partition));
                }));
        return table;
    }

    private static String state(
            TopicPartition partition,
            List<PartitionMoveProgress> moves,
            Map<TopicPartition, List<Integer>> wanted,
            Map<TopicPartition, List<Integer>> settled) {
        if (!settled.get(partition).equals(wanted.get(partition))) {
            return "different";
        }
        return moves.stream().anyMatch(move -> move.partition().equals(partition)) ? "in-progress" : "done";
    }

    private ReassignJson.Status json(
            List<PartitionMoveProgress> moves,
            Map<TopicPartition, List<Integer>> wanted,
            Map<TopicPartition, List<Integer>> settled) {
        List<ReassignJson.TargetStatus> compared = wanted.keySet().stream()
                .map(partition -> new ReassignJson.TargetStatus(
                        partition,
                        wanted.get(partition),
                        settled.get(partition),
                        state(partition, moves, wanted, settled)))
                .toList();
        return new ReassignJson.Status(
                moves.stream().map(PartitionMoveProgress::json).toList(),
                file == null ? Optional.empty() : Optional.of(compared));
    }
}
