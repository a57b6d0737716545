package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.TranslatedKafkaCommand.step;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.reassign.ReassignJson;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Implements {@code kafka-reassign-partitions.sh}, by translating its command line into {@code lograft partition
 * reassign} commands. Pure.
 */
final class ReassignPartitionsTool {
    private static final KafkaToolOptionParser REASSIGNMENT = new KafkaToolOptionParser("kafka-reassign-partitions.sh")
            .flags("generate", "execute", "verify", "cancel", "list")
            .values("topics-to-move-json-file", "reassignment-json-file", "broker-list", "throttle")
            .ignored("running reassignments always continue", "additional")
            .ignored("a throttle ends with its reassignment", "preserve-throttles")
            .ignored("commands time out by themselves", "timeout")
            .ignored("the plan always spreads replicas over the brokers' racks", "disable-rack-aware")
            .refused(
                    "replica.alter.log.dirs.io.max.bytes.per.second in the broker's file limits moves between directories",
                    "replica-alter-log-dirs-throttle")
            .refused(KafkaToolOptionParser.NO_CONTROLLERS, "bootstrap-controller");

    private ReassignPartitionsTool() {}

    static TranslatedKafkaCommand reassign(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = REASSIGNMENT.parse(arguments, lookups);
        String action = line.action("generate", "execute", "verify", "cancel", "list");
        line.ignoreWith("generate", "reassignment-json-file", "throttle");
        line.ignoreWith("verify", "topics-to-move-json-file", "broker-list");
        line.ignoreWith("list", "throttle");
        switch (action) {
            case "generate" -> line.allowOnly(action, "topics-to-move-json-file", "broker-list");
            case "list" -> line.allowOnly(action);
            default -> line.allowOnly(action, "reassignment-json-file", "throttle");
        }
        return switch (action) {
            case "generate" ->
                TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("partition", "reassign", "plan")
                                        .with("--topics-file", line.required("topics-to-move-json-file"))
                                        .with("--brokers", line.required("broker-list")),
                                ReassignPartitionsTool::proposed));
            case "execute" ->
                TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("partition", "reassign", "execute")
                                        .with("--file", file(line))
                                        .with("--throttle", line.one("throttle"))
                                        .withIf(!line.has("throttle"), "--keep-throttles"),
                                ReassignPartitionsTool::begun));
            case "verify" ->
                TranslatedKafkaCommand.of(
                        line,
                        step(
                                        line.command("partition", "reassign", "status")
                                                .with("--file", file(line)),
                                        ReassignPartitionsTool::verified)
                                .harmlessIf(status -> true));
            case "cancel" ->
                TranslatedKafkaCommand.of(
                        line,
                        step(
                                line.command("partition", "reassign", "cancel").with("--file", file(line)),
                                ReassignPartitionsTool::cancelled));
            default ->
                TranslatedKafkaCommand.of(
                        line,
                        step(line.command("partition", "reassign", "status"), ReassignPartitionsTool::inProgress));
        };
    }

    private static String file(KafkaToolCommandLine line) {
        return line.required("reassignment-json-file");
    }

    private static String proposed(CliCommandResult result) {
        ReassignJson.Proposal plan = result.as(ReassignJson.Proposal.class);
        return "Current partition replica assignment\n" + Json.write(plan.current())
                + "\n\nProposed partition reassignment configuration\n" + Json.write(plan.proposed()) + "\n";
    }

    private static String begun(CliCommandResult result) {
        ReassignJson.Executed response = result.as(ReassignJson.Executed.class);
        String begun = accepted(response.results());
        return "Current partition replica assignment\n\n" + Json.write(response.previous())
                + "\n\nSave this to use as the --reassignment-json-file option during rollback\n"
                + (begun.isEmpty()
                        ? ""
                        : "Successfully started partition reassignment" + plural(begun) + " for " + begun + "\n");
    }

    private static String verified(CliCommandResult result) {
        StringBuilder out = new StringBuilder("Status of partition reassignment:\n");
        for (ReassignJson.TargetStatus partition :
                result.as(ReassignJson.Status.class).file().orElseThrow()) {
            TopicPartition name = partition.partition();
            out.append(
                    switch (partition.state()) {
                        case "done" -> "Reassignment of partition " + name + " is completed.\n";
                        case "in-progress" -> "Reassignment of partition " + name + " is still in progress.\n";
                        default ->
                            "There is no active reassignment of partition " + name + ", but replica set is "
                                    + TopicsToolFormatter.list(partition.replicas()) + " rather than "
                                    + TopicsToolFormatter.list(partition.wanted()) + ".\n";
                    });
        }
        return out.toString();
    }

    private static String cancelled(CliCommandResult result) {
        String cancelled = accepted(result.as(ReassignJson.Cancelled.class).results());
        return cancelled.isEmpty()
                ? "None of the specified partition moves are active.\n"
                : "Successfully cancelled partition reassignment" + plural(cancelled) + " for: " + cancelled + "\n";
    }

    private static String inProgress(CliCommandResult result) {
        List<PartitionMoveProgress.MoveState> moves =
                result.as(ReassignJson.Status.class).underWay();
        return moves.isEmpty()
                ? "No partition reassignments found.\n"
                : "Current partition reassignments:\n"
                        + moves.stream().map(ReassignPartitionsTool::move).collect(Collectors.joining());
    }

    private static String move(PartitionMoveProgress.MoveState move) {
        List<Integer> former = move.reassignment().formerReplicas();
        List<Integer> target = move.reassignment().targetReplicas();
        String adding = without(target, former);
        String removing = without(former, target);
        return move.partition() + ": replicas: " + TopicsToolFormatter.list(move.replicas()) + "."
                + (adding.isEmpty() ? "" : " adding: " + adding + ".")
                + (removing.isEmpty() ? "" : " removing: " + removing + ".") + "\n";
    }

    private static String without(List<Integer> some, List<Integer> others) {
        return TopicsToolFormatter.list(
                some.stream().filter(one -> !others.contains(one)).toList());
    }

    private static String accepted(List<ReassignJson.PartitionResult> responses) {
        return responses.stream()
                .filter(ReassignJson.PartitionResult::accepted)
                .map(response -> response.partition().toString())
                .collect(Collectors.joining(","));
    }

    private static String plural(String names) {
        return names.contains(",") ? "s" : "";
    }
}
