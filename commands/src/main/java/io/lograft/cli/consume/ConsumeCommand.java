package io.lograft.cli.consume;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.StartupRetry;
import io.lograft.cli.TimestampParser;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetReset;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code consume}: prints the records of topics to standard output, one a line. */
@Command(
        name = "consume",
        description = "Print the records of a topic, or of several.",
        footer = {"", "Example:", "  lograft consume orders:3 --from-beginning"})
public final class ConsumeCommand extends ConnectedCommand {
    private static final long NO_LIMIT = -1;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Topics to read.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            hidden = true,
            description = "A topic to read; the same as the argument.")
    private List<String> namedTopics = new ArrayList<>();

    @Option(
            names = "--include",
            paramLabel = "REGEX",
            description =
                    "Also read all topics whose whole name matches. Those that are created later are read from their start.")
    private String include;

    @ArgGroup
    private Start start = new Start();

    @Option(names = "--partition", paramLabel = "P", description = "Read this partition only.")
    private Integer partition;

    @Option(
            names = "--group",
            paramLabel = "G",
            description = "Read as a member of this group, and commit the offsets of printed records.")
    private String group;

    @Option(names = "--no-commit", description = "Leave the offsets of the group as they are.")
    private boolean isWithoutCommits;

    @Option(
            names = "--isolation",
            paramLabel = "committed|uncommitted",
            defaultValue = "committed",
            description =
                    "With uncommitted, also print the records of open and aborted transactions. Default: committed.")
    private Isolation isolation;

    @Option(
            names = "--rack",
            paramLabel = "R",
            description =
                    "Read from in-sync replicas with this broker.rack. Default: $LOGRAFT_RACK, or read from leaders.")
    private String rack;

    @Option(names = "--details", description = "In JSON, add timestampType and leaderEpoch to each record.")
    private boolean isDetailed;

    @Option(
            names = "--max-messages",
            paramLabel = "N",
            defaultValue = "-1",
            description = "Stop after this many records. Default: -1, no limit.")
    private long maxMessages;

    @Option(names = "--timeout-ms", paramLabel = "N", description = "Stop if no record arrives for this long.")
    private Long timeoutMs;

    @Option(
            names = "--until-end",
            description = "Stop after the records that are committed when the command starts. Begins at the oldest"
                    + " record by default.")
    private boolean isUntilEnd;

    @Option(
            names = "--format",
            paramLabel = "F",
            defaultValue = "%v",
            description =
                    "Text with %%t topic, %%p partition, %%o offset, %%k key, %%v value, %%T timestamp in milliseconds,"
                            + " %%d timestamp as date and time, %%h headers. Default: %%v.")
    private String format;

    @Mixin
    private final ConsumeDecodingOptions decode;

    @Mixin
    private StartTimeoutOption startTimeout;

    public ConsumeCommand(ConsumeDecodingOptions decode) {
        this.decode = decode;
    }

    /** The mutually exclusive options that select the start offset. */
    static final class Start {
        @Option(names = "--from-beginning", description = "Begin at the oldest record. Default: read only new records.")
        private boolean isFromBeginning;

        @Option(
                names = "--offset",
                paramLabel = "N",
                description = "Begin at this offset, or at earliest or latest. With -N, begin with the last N records"
                        + " of each partition.")
        private String offset;

        @Option(names = "--last", paramLabel = "N", description = "Begin with the last N records of each partition.")
        private Long last;

        @Option(
                names = "--timestamp",
                paramLabel = "T",
                description = "Begin at this time: " + TimestampParser.FORMS + ".")
        private String timestamp;

        /** Returns the selected start offset, or null if no option was given. */
        private ConsumeStartOffset offset() {
            if (isFromBeginning) {
                return ConsumeStartOffset.BEGINNING;
            }
            if (offset != null) {
                return ConsumeStartOffset.parse(offset);
            }
            if (last != null) {
                return new ConsumeStartOffset.Last(last);
            }
            return timestamp == null ? null : new ConsumeStartOffset.Since(TimestampParser.parse(timestamp));
        }
    }

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        topics.addAll(namedTopics);
        RecordOutputTemplate recordFormat = checked("--format", format, RecordOutputTemplate::new);
        ConsumeStartOffset from = checked(start.timestamp == null ? "--offset" : "--timestamp", start, Start::offset);
        if (from instanceof ConsumeStartOffset.Since(Instant time) && TimestampParser.isNumber(start.timestamp)) {
            context.err().println(TimestampParser.note(time));
        }
        check(!topics.isEmpty() || include != null, "a topic is missing");
        check(start.last == null || start.last >= 0, "--last " + start.last + " is negative");
        check(
                maxMessages > 0 || maxMessages == NO_LIMIT,
                "--max-messages " + maxMessages + " is neither positive nor -1, which means no limit");
        check(timeoutMs == null || timeoutMs > 0, "--timeout-ms " + timeoutMs + " is not positive");
        boolean isEndless = !isUntilEnd && maxMessages == NO_LIMIT && timeoutMs == null;
        StartupRetry startup = new StartupRetry(
                context, startTimeout.orElse(isEndless ? StartTimeoutOption.UNLIMITED : Duration.ZERO));
        Optional<TopicPattern> followed = include == null ? Optional.empty() : addMatching(context, cluster, startup);
        check(topics.size() == 1 || partition == null, "--partition is for one topic");
        startup.run(() -> context.checkTopics(cluster, topics));
        Duration silenceMax = timeoutMs == null ? null : Duration.ofMillis(timeoutMs);
        long limit = maxMessages == NO_LIMIT ? Long.MAX_VALUE : maxMessages;
        String ownRack = rack == null ? context.environment().getOrDefault("LOGRAFT_RACK", "") : rack;
        ConsumeOutputDecoder decoding = startup.call(() -> decode.decoder(context, cluster))
                .map(decoder -> ConsumeOutputDecoder.by(decoder, context.err()))
                .orElseGet(ConsumeOutputDecoder::none);
        try (RecordPrinter printer = new RecordPrinter(
                context, recordFormat, isDetailed ? RecordJson::detailed : RecordJson::of, decoding, silenceMax)) {
            if (group == null) {
                ConsumeStartOffset defaultStart = isUntilEnd ? ConsumeStartOffset.BEGINNING : ConsumeStartOffset.END;
                StandaloneConsumeLoop.Task task = new StandaloneConsumeLoop.Task(
                        topics,
                        followed,
                        partition,
                        from == null ? defaultStart : from,
                        limit,
                        isUntilEnd,
                        isolation,
                        ownRack);
                new StandaloneConsumeLoop(task, printer, context.err()).run(cluster, startup);
            } else {
                GroupConsumeLoop.Task task = new GroupConsumeLoop.Task(
                        topics, followed, limit, isUntilEnd, reset(from), !isWithoutCommits, isolation, ownRack);
                new GroupConsumeLoop(task, printer, context).run(cluster, group);
            }
        }
        return CliCommandResult.NONE;
    }

    /** Adds the topics that match now. Returns the pattern if the command has to follow it. */
    private Optional<TopicPattern> addMatching(CliContext context, Lograft cluster, StartupRetry startup)
            throws InterruptedException {
        Pattern names = checked("--include", include, Pattern::compile);
        TopicPattern pattern =
                TopicPattern.of(names, startup.call(() -> cluster.admin().listTopics()));
        pattern.atStart().keySet().stream()
                .filter(name -> !topics.contains(name))
                .toList()
                .forEach(topics::add);
        boolean isFollowed = !isUntilEnd && partition == null;
        if (topics.isEmpty()) {
            if (!isFollowed) {
                throw new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic matches '" + names + "'");
            }
            context.err().println("note: no topic matches '" + names + "' yet");
        }
        return isFollowed ? Optional.of(pattern) : Optional.empty();
    }

    /** Returns the reset policy for partitions without a committed offset. */
    private OffsetReset reset(ConsumeStartOffset from) {
        check(
                partition == null
                        && (from == null
                                || from instanceof ConsumeStartOffset.Beginning
                                || from instanceof ConsumeStartOffset.End),
                "--group decides which partitions are read and where; move it with 'group reset-offsets' instead of"
                        + " --partition, --offset, --last and --timestamp");
        return from instanceof ConsumeStartOffset.Beginning || (from == null && isUntilEnd)
                ? OffsetReset.EARLIEST
                : OffsetReset.FROM_NOW_ON;
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private <T, R> R checked(String option, T value, Function<T, R> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage(), e);
        }
    }
}
