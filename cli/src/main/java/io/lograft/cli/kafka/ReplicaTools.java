package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Translation.step;

import com.google.gson.JsonObject;
import io.lograft.cli.kafka.Translation.Shape;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** {@code kafka-reassign-partitions.sh}. Pure. */
final class ReplicaTools {
    private static final ToolSyntax REASSIGNMENT = new ToolSyntax("kafka-reassign-partitions.sh")
            .flags("generate", "execute", "verify", "cancel", "list")
            .values("topics-to-move-json-file", "reassignment-json-file", "broker-list", "throttle")
            .ignored("running reassignments always continue", "additional")
            .ignored("a throttle ends with its reassignment", "preserve-throttles")
            .ignored("commands time out by themselves", "timeout")
            .ignored("this plan ignores racks; lograft cluster rebalance considers them", "disable-rack-aware")
            .refused(
                    "replica.alter.log.dirs.io.max.bytes.per.second in the broker's file limits moves between directories",
                    "replica-alter-log-dirs-throttle")
            .refused(ToolSyntax.NO_CONTROLLERS, "bootstrap-controller");

    private ReplicaTools() {}

    static Translation reassign(List<String> arguments, ToolLookups surroundings) {
        ToolLine line = REASSIGNMENT.parse(arguments, surroundings);
        String action = line.action("generate", "execute", "verify", "cancel", "list");
        line.ignoreWith("generate", "reassignment-json-file", "throttle");
        line.ignoreWith("verify", "topics-to-move-json-file", "broker-list");
        line.ignoreWith("list", "throttle");
        switch (action) {
            case "generate" -> line.only(action, "topics-to-move-json-file", "broker-list");
            case "list" -> line.only(action);
            default -> line.only(action, "reassignment-json-file", "throttle");
        }
        return switch (action) {
            case "generate" ->
                Translation.of(
                        line,
                        step(
                                line.command("partition", "reassign", "plan")
                                        .with("--topics-file", line.needed("topics-to-move-json-file"))
                                        .with("--brokers", line.needed("broker-list")),
                                new Shape.Whole(ReplicaTools::proposed)));
            case "execute" ->
                Translation.of(
                        line,
                        step(
                                line.command("partition", "reassign", "execute")
                                        .with("--file", file(line))
                                        .with("--throttle", line.one("throttle")),
                                ReplicaTools::begun));
            case "verify" ->
                Translation.of(
                        line,
                        step(
                                        line.command("partition", "reassign", "status")
                                                .with("--file", file(line)),
                                        ReplicaTools::verified)
                                .harmlessIf(status -> true));
            case "cancel" ->
                Translation.of(
                        line,
                        step(
                                line.command("partition", "reassign", "cancel").with("--file", file(line)),
                                ReplicaTools::cancelled));
            default ->
                Translation.of(line, step(line.command("partition", "reassign", "status"), ReplicaTools::underWay));
        };
    }

    private static String file(ToolLine line) {
        return line.needed("reassignment-json-file");
    }

    /** The command prints both assignments as a line of JSON each, the present one first. */
    private static String proposed(String output) {
        List<String> assignments =
                output.lines().filter(line -> line.startsWith("{")).toList();
        return assignments.size() < 2
                ? output
                : "Current partition replica assignment\n" + assignments.get(0)
                        + "\n\nProposed partition reassignment configuration\n" + assignments.get(1) + "\n";
    }

    private static String begun(String json) {
        JsonObject answer = Documents.objects(json).get(0);
        String begun = names(answer, "results", result -> result.get("accepted").getAsBoolean());
        return "Current partition replica assignment\n\n" + answer.get("previous")
                + "\n\nSave this to use as the --reassignment-json-file option during rollback\n"
                + (begun.isEmpty()
                        ? ""
                        : "Successfully started partition reassignment" + plural(begun) + " for " + begun + "\n");
    }

    private static String verified(String json) {
        StringBuilder out = new StringBuilder("Status of partition reassignment:\n");
        for (JsonObject partition : Documents.objects(Documents.objects(json).get(0), "file")) {
            String name = name(partition);
            out.append(
                    switch (partition.get("state").getAsString()) {
                        case "done" -> "Reassignment of partition " + name + " is completed.\n";
                        case "in-progress" -> "Reassignment of partition " + name + " is still in progress.\n";
                        default ->
                            "There is no active reassignment of partition " + name + ", but replica set is "
                                    + Documents.list(partition, "replicas") + " rather than "
                                    + Documents.list(partition, "wanted") + ".\n";
                    });
        }
        return out.toString();
    }

    private static String cancelled(String json) {
        String cancelled = names(
                Documents.objects(json).get(0),
                "results",
                result -> result.get("accepted").getAsBoolean());
        return cancelled.isEmpty()
                ? "None of the specified partition moves are active.\n"
                : "Successfully cancelled partition reassignment" + plural(cancelled) + " for: " + cancelled + "\n";
    }

    private static String underWay(String json) {
        List<JsonObject> moves = Documents.objects(Documents.objects(json).get(0), "underWay");
        return moves.isEmpty()
                ? "No partition reassignments found.\n"
                : "Current partition reassignments:\n"
                        + moves.stream().map(ReplicaTools::move).collect(Collectors.joining());
    }

    private static String move(JsonObject move) {
        List<String> former = List.of(Documents.list(move, "formerReplicas").split(",", -1));
        List<String> target = List.of(Documents.list(move, "targetReplicas").split(",", -1));
        String adding = without(target, former);
        String removing = without(former, target);
        return name(move) + ": replicas: " + Documents.list(move, "replicas") + "."
                + (adding.isEmpty() ? "" : " adding: " + adding + ".")
                + (removing.isEmpty() ? "" : " removing: " + removing + ".") + "\n";
    }

    private static String without(List<String> some, List<String> others) {
        return some.stream().filter(one -> !others.contains(one)).collect(Collectors.joining(","));
    }

    private static String names(JsonObject answer, String array, Predicate<JsonObject> which) {
        return Documents.objects(answer, array).stream()
                .filter(which)
                .map(ReplicaTools::name)
                .collect(Collectors.joining(","));
    }

    private static String name(JsonObject partition) {
        return partition.get("topic").getAsString() + "-"
                + partition.get("partition").getAsInt();
    }

    private static String plural(String names) {
        return names.contains(",") ? "s" : "";
    }
}
