package io.lograft.cli.group;

import io.lograft.broker.report.PartitionOffsetsTextCodec;
import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConfirmationOptions;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Terminal;
import io.lograft.cli.TextTable;
import io.lograft.cli.TimestampParser;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.TopicDescription;
import io.lograft.client.group.OffsetMove;
import io.lograft.client.group.OffsetTarget;
import io.lograft.model.AmbiguousValueException;
import io.lograft.model.Amount;
import io.lograft.model.ConcurrentCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.SettingUnit;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code group reset-offsets}: changes a group's committed offsets. In a script it acts at once. On a terminal it shows
 * the plan and prompts first, because Kafka's counterpart defaults to a dry run.
 *
 * <p>Released scripts rely on the reset without a prompt. If it needed {@code --execute}, they would still succeed, and
 * reset nothing.
 */
@Command(
        name = "reset-offsets",
        description = {
            "Move a group's committed offsets. The group must have no members.",
            "A target outside a partition's log is moved to its start or end.",
            "On a terminal the command asks for confirmation. In a script it does not."
        },
        footer = {"", "Example:", "  lograft group reset-offsets billing --topic orders:3 --to-earliest --dry-run"})
final class ResetOffsetsCommand extends ConnectedCommand {
    private static final Pattern TOPIC = Pattern.compile("([^:]+)(?::([0-9]{1,9}(?:,[0-9]{1,9})*))?");

    @Mixin
    private GroupIdOption group;

    @Option(
            names = "--topic",
            paramLabel = "T[:P,…]",
            description =
                    "A topic, or some of its partitions; may be repeated. Default: all partitions with committed offsets.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--all-topics", description = "All partitions with committed offsets. This is the default.")
    private boolean isAllTopics;

    @ArgGroup(multiplicity = "1")
    private Target target;

    @Mixin
    private ConfirmationOptions confirmation;

    /** The options that select the target offset. Exactly one is required. */
    static final class Target {
        @Option(names = "--to-earliest", required = true, description = "To the oldest record.")
        private boolean isEarliest;

        @Option(names = "--to-latest", required = true, description = "To the log end.")
        private boolean isLatest;

        @Option(names = "--to-offset", required = true, paramLabel = "N", description = "To this offset.")
        private Long offset;

        @Option(
                names = "--to-offsets",
                required = true,
                paramLabel = "T:P=N,…",
                description = "To an offset for each partition, like orders:0=4,1=10.")
        private String offsets;

        @Option(
                names = "--to-timestamp",
                required = true,
                paramLabel = "T",
                description = "To the first record at or after this time: " + TimestampParser.FORMS
                        + ". To the log end if there is no such record.")
        private String timestamp;

        @Option(
                names = "--to-datetime",
                required = true,
                paramLabel = "T",
                description = "Like --to-timestamp, but a time without a zone means UTC.")
        private String datetime;

        @Option(
                names = "--by-duration",
                required = true,
                paramLabel = "D",
                description = "Back by this duration from now: PT1H30M, P7D, or 90m, 7d.")
        private String duration;

        @Option(
                names = "--shift-by",
                required = true,
                paramLabel = "N",
                description = "This many records forward, or back for a negative number.")
        private Long shift;
    }

    /** The planned changes, and the partitions that stay unchanged because they have no committed offset. */
    private record Plan(List<OffsetMove> moves, SortedSet<TopicPartition> leftAlone, Optional<Instant> time) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        String id = group.id();
        Plan plan = plan(cluster, id);
        boolean isToChange = !confirmation.isDryRun() && !plan.moves().isEmpty();
        boolean isAsking = isToChange && confirmation.needsConfirmation();
        if (isAsking) {
            checkUnused(cluster, id);
            PrintStream shown = context.messageStream();
            shown.print(table(plan).render());
            isToChange = Terminal.confirms("Move the offsets of group " + id + "?", shown);
        }
        boolean isNewGroup =
                isToChange && cluster.admin().groups().committed(id).isEmpty();
        if (isToChange) {
            Map<TopicPartition, Long> offsets = new TreeMap<>();
            plan.moves().forEach(move -> offsets.put(move.topicPartition(), move.after()));
            cluster.admin().groups().alter(id, offsets);
        }
        Optional<String> undo = isToChange ? undo(context, id, plan.moves(), isNewGroup) : Optional.empty();
        boolean isChanged = isToChange;
        return CliCommandResult.of(json(id, plan, isChanged, undo), out -> {
                    if (!isAsking) {
                        out.print(table(plan));
                    }
                    if (!isChanged) {
                        out.println("nothing was changed");
                    }
                })
                .then(() -> {
                    if (context.isJson()) {
                        return;
                    }
                    // Scripts read the table; notes for people go to the other stream, also in Kafka's script.
                    plan.time().ifPresent(time -> context.err().println(TimestampParser.note(time)));
                    undo.ifPresent(command -> context.err().println("to undo this: " + command));
                });
    }

    // ---- planning

    private Plan plan(Lograft cluster, String id) {
        if (target.offsets != null) {
            return planOffsets(cluster, id);
        }
        Optional<Instant> time = time();
        OffsetTarget to = time.map(OffsetTarget::timestamp).orElseGet(this::plainTarget);
        SortedSet<TopicPartition> partitions = partitions(cluster, id);
        List<OffsetMove> moves = cluster.admin().groups().plan(id, to, partitions);
        moves.forEach(move -> partitions.remove(move.topicPartition()));
        return new Plan(moves, partitions, time);
    }

    /**
     * Plans {@code --to-offsets}, which gives each partition its own target. Targets are clamped to the log's range.
     */
    private Plan planOffsets(Lograft cluster, String id) {
        if (!topics.isEmpty() || isAllTopics) {
            throw wrongUsage("--to-offsets names its partitions itself: leave --topic and --all-topics out");
        }
        Map<TopicPartition, Long> offsets = parsed("--to-offsets", target.offsets, PartitionOffsetsTextCodec::parse);
        Map<TopicPartition, Long> ends = new TreeMap<>();
        cluster.admin()
                .groups()
                .plan(id, OffsetTarget.offset(Long.MAX_VALUE), offsets.keySet())
                .forEach(move -> ends.put(move.topicPartition(), move.after()));
        List<OffsetMove> moves = cluster.admin().groups().plan(id, OffsetTarget.earliest(), offsets.keySet()).stream()
                .map(start -> bounded(start, offsets.get(start.topicPartition()), ends.get(start.topicPartition())))
                .toList();
        return new Plan(moves, new TreeSet<>(), Optional.empty());
    }

    private static OffsetMove bounded(OffsetMove start, long wanted, long end) {
        long after = Math.min(Math.max(wanted, start.after()), end);
        OffsetMove.Bound bound = after == wanted
                ? OffsetMove.Bound.NONE
                : after > wanted ? OffsetMove.Bound.LOG_START : OffsetMove.Bound.LOG_END;
        return new OffsetMove(start.topicPartition(), start.before(), after, bound);
    }

    private OffsetTarget plainTarget() {
        if (target.isEarliest) {
            return OffsetTarget.earliest();
        }
        if (target.isLatest) {
            return OffsetTarget.latest();
        }
        return target.offset != null ? OffsetTarget.offset(target.offset) : OffsetTarget.shift(target.shift);
    }

    private Optional<Instant> time() {
        if (target.timestamp != null) {
            return Optional.of(parsed("--to-timestamp", target.timestamp, TimestampParser::parse));
        }
        if (target.datetime != null) {
            return Optional.of(parsed("--to-datetime", target.datetime, TimestampParser::parseUtc));
        }
        return Optional.ofNullable(target.duration)
                .map(text -> Instant.now().minus(parsed("--by-duration", text, ResetOffsetsCommand::duration)));
    }

    private static Duration duration(String text) {
        if (text.contains("-")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is negative, which may mean back or forward; leave the minus out to go back");
        }
        try {
            return text.matches("[0-9]{1,9}[smhdSMHD]")
                    ? Duration.ofMillis(SettingUnit.MILLISECONDS.parse(text))
                    : Duration.parse(text);
        } catch (AmbiguousValueException ambiguous) {
            throw new IllegalArgumentException("'" + text + "': " + ambiguous.getMessage(), ambiguous);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("'" + text + "' is not a duration like PT1H30M, P7D, 90m or 7d", e);
        }
    }

    // ---- partition selection

    private SortedSet<TopicPartition> partitions(Lograft cluster, String id) {
        if (isAllTopics && !topics.isEmpty()) {
            throw wrongUsage("--all-topics and --topic exclude each other");
        }
        List<Matcher> requested = topics.stream().map(this::topic).toList();
        TreeSet<TopicPartition> partitions = new TreeSet<>();
        ConcurrentCalls.stream(requested, topic -> partitions(cluster, topic), partitions::addAll);
        if (requested.isEmpty()) {
            partitions.addAll(cluster.admin().groups().committed(id).keySet());
        }
        if (partitions.isEmpty()) {
            checkUnused(cluster, id);
            throw new CliFailure("UNKNOWN_GROUP", "group " + id + " has committed nothing; name topics with --topic");
        }
        return partitions;
    }

    private Matcher topic(String text) {
        Matcher parsed = TOPIC.matcher(text);
        if (!parsed.matches()) {
            throw wrongUsage("--topic '" + text + "' is neither a topic nor like orders:0,3");
        }
        return parsed;
    }

    private static List<TopicPartition> partitions(Lograft cluster, Matcher topic) {
        String name = topic.group(1);
        if (topic.group(2) != null) {
            return Pattern.compile(",")
                    .splitAsStream(topic.group(2))
                    .map(number -> new TopicPartition(name, Integer.parseInt(number)))
                    .toList();
        }
        return cluster.admin().describeTopics(List.of(name)).getFirst().partitions().stream()
                .map(TopicDescription.Partition::number)
                .map(number -> new TopicPartition(name, number))
                .toList();
    }

    /** Refuses a queue, or a group with members, before the user is asked to confirm, or told that the group is unknown. */
    private static void checkUnused(Lograft cluster, String id) {
        cluster.admin().groups().list().stream()
                .filter(listed -> listed.groupId().equals(id))
                .filter(listed -> listed.memberCount() > 0 || ShareGroupAdminMisuseChecker.isQueue(listed.kind()))
                .findFirst()
                .ifPresent(listed -> {
                    if (ShareGroupAdminMisuseChecker.isQueue(listed.kind())) {
                        throw ShareGroupAdminMisuseChecker.refusal(id, "reset");
                    }
                    throw new LograftException(
                            ErrorCode.GROUP_NOT_EMPTY,
                            "group " + id + " has " + Amount.of(listed.memberCount(), "member")
                                    + ", which would overwrite the offsets: stop them first");
                });
    }

    // ---- output

    private static TextTable table(Plan plan) {
        TextTable table = new TextTable("TOPIC", "PARTITION", "OLD", "NEW", "NOTE");
        plan.moves()
                .forEach(move -> table.row(
                        move.topicPartition().topic(),
                        move.topicPartition().partition(),
                        move.before().isPresent() ? move.before().getAsLong() : "-",
                        move.after(),
                        switch (move.bound()) {
                            case NONE -> "";
                            case LOG_START -> "raised to the log start";
                            case LOG_END -> "lowered to the log end";
                        }));
        plan.leftAlone()
                .forEach(partition -> table.row(
                        partition.topic(), partition.partition(), "-", "-", "nothing is committed: unchanged"));
        return table;
    }

    /** The command that brings the old offsets back; empty where there were none, or they did not change. */
    private static Optional<String> undo(CliContext context, String id, List<OffsetMove> moves, boolean isNewGroup) {
        Map<TopicPartition, Long> before = new TreeMap<>();
        moves.stream()
                .filter(move -> move.before().isPresent() && move.before().getAsLong() != move.after())
                .forEach(move -> before.put(move.topicPartition(), move.before().getAsLong()));

        if (!before.isEmpty()) {
            return Optional.of(context.againstThisCluster(ShellCommand.lograft("group reset-offsets")
                    .argument(id)
                    .option("--to-offsets", PartitionOffsetsTextCodec.write(before))
                    .flag("--execute")));
        }
        return isNewGroup
                ? Optional.of(context.againstThisCluster(
                        ShellCommand.lograft("group delete").argument(id)))
                : Optional.empty();
    }

    private GroupJson.Reset json(String id, Plan plan, boolean isChanged, Optional<String> undo) {
        return new GroupJson.Reset(
                id,
                confirmation.isDryRun(),
                plan.moves().stream().map(GroupJson.Moved::of).toList(),
                isChanged,
                List.copyOf(plan.leftAlone()),
                plan.time().map(Instant::toString),
                undo);
    }
}
