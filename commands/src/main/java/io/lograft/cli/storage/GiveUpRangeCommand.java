package io.lograft.cli.storage;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConfirmationOptions;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Terminal;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Operations.GiveUpMode;
import io.lograft.client.Operations.GiveUpResult;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code partition give-up-range}: drops the records of one damaged range that no copy has. */
@Command(
        name = "give-up-range",
        description = "Give up the records of a damaged range that no copy has, so that readers continue after it."
                + " This cannot be undone. Asks for confirmation on a terminal.",
        footer = {"", "Example:", "  lograft partition give-up-range orders:3 --offsets 50-59 --dry-run"})
final class GiveUpRangeCommand extends ConnectedCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Parameters(paramLabel = "PARTITION", description = "Number of the partition.")
    private int number;

    @Option(
            names = "--offsets",
            paramLabel = "FIRST-LAST",
            required = true,
            converter = OffsetsConverter.class,
            description = "The first and the last offset of the range, as partition explain shows them.")
    private Offsets offsets;

    @Option(
            names = "--force",
            description = "Also if remote storage or a kept copy may have the records, a transaction must be aborted,"
                    + " or deleted keys may return.")
    private boolean isForced;

    @Mixin
    private ConfirmationOptions confirmation;

    record Offsets(long first, long last) {}

    static final class OffsetsConverter implements ITypeConverter<Offsets> {
        private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

        @Override
        public Offsets convert(String text) {
            Matcher parts = RANGE.matcher(text);
            if (!parts.matches() || Long.parseLong(parts.group(1)) > Long.parseLong(parts.group(2))) {
                throw new TypeConversionException("'" + text + "' is not a range like 50-59");
            }
            return new Offsets(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        }
    }

    private record GivenUp(
            String topic,
            int partition,
            long firstOffset,
            long lastOffset,
            boolean dryRun,
            boolean changed,
            List<String> doubtfulSources,
            List<Long> abortedTransactionOffsets,
            String lostState,
            List<String> usedCopies) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (confirmation.isDryRun() || confirmation.needsConfirmation()) {
            GiveUpResult plan = giveUp(context, cluster, GiveUpMode.DRY_RUN);
            String preview = (plan.usedCopies().isEmpty() ? "would give up " : "would fill ") + describe(plan);
            if (confirmation.isDryRun()) {
                return CliCommandResult.of(json(plan, false), out -> {
                    preview.lines().forEach(out::println);
                    out.println("nothing was changed");
                });
            }
            preview.lines().forEach(context.err()::println);
            String question = plan.usedCopies().isEmpty() ? "Give up these records for good?" : "Fill the range?";
            if (!Terminal.confirms(question, context.err())) {
                return CliCommandResult.of(json(plan, false), "nothing was changed");
            }
        }
        GiveUpResult result = giveUp(context, cluster, isForced ? GiveUpMode.FORCED : GiveUpMode.SAFE);
        String done = (result.usedCopies().isEmpty() ? "gave up " : "filled ") + describe(result);
        return CliCommandResult.of(json(result, true), out -> done.lines().forEach(out::println));
    }

    private GiveUpResult giveUp(CliContext context, Lograft cluster, GiveUpMode mode) {
        TopicPartition partition = CliContext.partition(topic, number);
        try (var _ = WaitNotice.of(
                context.err(), "waiting for the leader of " + partition + " to look for copies of the range")) {
            return cluster.admin().operations().giveUpRange(partition, offsets.first(), offsets.last() + 1, mode);
        } catch (LograftException refused) {
            throw refused.code() == ErrorCode.UNSAFE_CHANGE
                    ? new LograftException(refused.failure().withAdvice("to accept that, add --force"))
                    : refused;
        }
    }

    private String describe(GiveUpResult result) {
        String condition = isForced ? "" : " (needs --force)";
        List<String> lines = new ArrayList<>();
        lines.add("offsets " + offsets.first() + " to " + offsets.last() + " of " + topic + "-" + number);
        result.doubtfulSources().forEach(source -> lines.add(source + " may still have these records" + condition));
        result.usedCopies()
                .forEach(copy -> lines.add(
                        copy + " has these records, but deleted keys or aborted records may return" + condition));
        result.abortedTransactionOffsets()
                .forEach(
                        offset -> lines.add("this aborts the transaction that begins at offset " + offset + condition));
        if (!result.lostState().isEmpty()) {
            lines.add(result.lostState());
        }
        return String.join("\n  ", lines);
    }

    private GivenUp json(GiveUpResult result, boolean isChanged) {
        return new GivenUp(
                topic,
                number,
                offsets.first(),
                offsets.last(),
                confirmation.isDryRun(),
                isChanged,
                result.doubtfulSources(),
                result.abortedTransactionOffsets(),
                result.lostState(),
                result.usedCopies());
    }
}
