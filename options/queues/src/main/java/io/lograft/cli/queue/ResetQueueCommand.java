package io.lograft.cli.queue;

import io.lograft.broker.report.PartitionOffsetsTextCodec;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConfirmationOptions;
import io.lograft.cli.Terminal;
import io.lograft.cli.TextTable;
import io.lograft.cli.TimestampParser;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.group.OffsetTarget;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code queue reset}: moves a queue to other offsets. Like {@code group reset-offsets}, it acts at once in a script,
 * and prompts on a terminal.
 */
@Command(
        name = "reset",
        description = {
            "Let a queue continue at other offsets. The queue must have no workers.",
            "All records from there on are delivered, and none before. Attempts and pauses are forgotten.",
            "On a terminal the command asks for confirmation. In a script it does not."
        },
        footer = {"", "Example:", "  lograft queue reset billing --to-earliest --dry-run"})
final class ResetQueueCommand extends QueueSubcommand {
    @Option(
            names = "--topic",
            paramLabel = "T",
            description = "Only this topic; may be repeated. Default: all topics of the queue.")
    private List<String> topics = new ArrayList<>();

    @ArgGroup(multiplicity = "1")
    private Target target;

    @Mixin
    private ConfirmationOptions confirmation;

    /** The options that select the target offset. Exactly one is required. */
    static final class Target {
        @Option(names = "--to-earliest", required = true, description = "To the oldest record.")
        private boolean isEarliest;

        @Option(names = "--to-latest", required = true, description = "To the log end, which empties the queue.")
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
                description = "To the first record at or after this time: " + TimestampParser.FORMS + ".")
        private String timestamp;
    }

    private record Reset(String queue, boolean dryRun, List<Moved> partitions, boolean changed) {}

    private record Moved(String topic, int partition, Optional<Long> before, long after) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        Queues queues = cluster.queues();
        Map<TopicPartition, Long> plan = new TreeMap<>(
                target.offsets != null ? planOffsets(queues) : queues.planReset(queue, offsetTarget(context), topics));
        QueueDescription before = queues.describe(queue);
        List<Moved> moves = moves(before, plan);
        boolean isWanted = !confirmation.isDryRun() && !plan.isEmpty();
        boolean isAsking = isWanted && confirmation.needsConfirmation();
        boolean isChanged = isWanted && (!isAsking || isConfirmed(context, before, moves));
        if (isChanged) {
            queues.reset(queue, plan);
        }
        return CliCommandResult.of(new Reset(queue, confirmation.isDryRun(), moves, isChanged), out -> {
            if (!isAsking) {
                out.print(table(moves));
            }
            if (!isChanged) {
                out.println("nothing was changed");
            }
        });
    }

    private OffsetTarget offsetTarget(CliContext context) {
        if (target.isEarliest) {
            return OffsetTarget.earliest();
        }
        if (target.isLatest) {
            return OffsetTarget.latest();
        }
        if (target.offset != null) {
            return OffsetTarget.offset(target.offset);
        }
        Instant time = parsed("--to-timestamp", target.timestamp, TimestampParser::parse);
        if (TimestampParser.isNumber(target.timestamp)) {
            context.err().println(TimestampParser.note(time));
        }
        return OffsetTarget.timestamp(time);
    }

    /** An offset outside a partition's log is moved to its start or end, as any other target is. */
    private Map<TopicPartition, Long> planOffsets(Queues queues) {
        if (!topics.isEmpty()) {
            throw wrongUsage("--to-offsets names its partitions itself: leave --topic out");
        }
        Map<TopicPartition, Long> plan =
                new HashMap<>(parsed("--to-offsets", target.offsets, PartitionOffsetsTextCodec::parse));
        List<String> named =
                plan.keySet().stream().map(TopicPartition::topic).distinct().toList();
        Map<TopicPartition, Long> starts = queues.planReset(queue, OffsetTarget.earliest(), named);
        Map<TopicPartition, Long> ends = queues.planReset(queue, OffsetTarget.latest(), named);
        plan.replaceAll((partition, offset) -> {
            if (!starts.containsKey(partition)) {
                throw new LograftException(ErrorCode.UNKNOWN_PARTITION, "there is no partition " + partition);
            }
            return Math.min(Math.max(offset, starts.get(partition)), ends.get(partition));
        });
        return plan;
    }

    /** Shows the plan and prompts for confirmation. A queue with workers is rejected before the prompt. */
    private boolean isConfirmed(CliContext context, QueueDescription before, List<Moved> moves) {
        if (!before.workers().isEmpty()) {
            throw new LograftException(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "queue " + queue + " has " + Amount.of(before.workers().size(), "worker") + ": stop them first");
        }
        context.messageStream().print(table(moves).render());
        return Terminal.confirms("Reset queue " + queue + "? This cannot be undone.", context.messageStream());
    }

    private static List<Moved> moves(QueueDescription before, Map<TopicPartition, Long> plan) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        before.partitions().stream()
                .filter(progress -> progress.startOffset() >= 0)
                .forEach(progress -> starts.put(progress.partition(), progress.startOffset()));
        return plan.entrySet().stream()
                .map(move -> new Moved(
                        move.getKey().topic(),
                        move.getKey().partition(),
                        Optional.ofNullable(starts.get(move.getKey())),
                        move.getValue()))
                .toList();
    }

    private static TextTable table(List<Moved> moves) {
        TextTable table = new TextTable("TOPIC", "PARTITION", "OLD", "NEW");
        moves.forEach(move -> table.row(
                move.topic(),
                move.partition(),
                move.before().map(String::valueOf).orElse("-"),
                move.after()));
        return table;
    }
}
