package io.lograft.cli.produce;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.DurationConverter;
import io.lograft.cli.LineReader;
import io.lograft.cli.StartTimeoutOption;
import io.lograft.cli.StartupRetry;
import io.lograft.cli.Terminal;
import io.lograft.client.Acks;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.model.Amount;
import io.lograft.record.Compression;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code produce}: writes one record for each line of standard input. It stops reading at the first failed record or at
 * a signal, and waits for the records already read. Its final message shows where to resume.
 */
@Command(
        name = "produce",
        description = "Write a record for each line of standard input.",
        footer = {
            "",
            "Examples:",
            "  lograft produce orders < orders.txt",
            "  lograft produce orders --key-separator '\\t' --compression zstd < keys-and-values.tsv",
            "  lograft produce orders --schema orders-value < orders.jsonl",
            "  echo 'order-7:NULL' | lograft produce state --key-separator : --null-marker NULL",
            "  lograft consume orders --from-beginning --until-end -o json | lograft produce copy --input json"
        })
public final class ProduceCommand extends ConnectedCommand {
    /** How long the command waits for acknowledgements after a signal such as Ctrl-C. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

    @Parameters(paramLabel = "TOPIC", description = "Topic to write to.")
    private String topic;

    @Option(
            names = "--key-separator",
            paramLabel = "S",
            description = "The text between key and value. Write \\t for a tab. A line without it has no key."
                    + " Default: no keys.")
    private String keySeparator;

    @Option(names = "--strict", description = "Stop at a line that lacks a separator. Default: write it as a value.")
    private boolean isStrict;

    @ArgGroup(exclusive = false)
    private ProduceHeaderOptions lineHeaders;

    @Option(
            names = "--null-marker",
            paramLabel = "TEXT",
            description =
                    "A key or value that is this text is null. A null value deletes its key from a compacted topic.")
    private String nullMarker;

    @Option(
            names = "--input",
            paramLabel = "text|json",
            defaultValue = "text",
            description = "The form of the input: lines of text, or records as 'consume --output json' prints them."
                    + " JSON records may also be in an array. Default: text.")
    private ProduceLineParser.Form input;

    @Option(names = "--partition", paramLabel = "P", description = "Write to this partition only.")
    private Integer partition;

    @Option(names = "--header", paramLabel = "K=V", description = "A header of every record; may be repeated.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Queues deliver each record only after this time, such as 10m. Consumers see it at once.")
    private Duration delay;

    @Option(names = "--acks", paramLabel = "all|leader|none", defaultValue = "all", description = "Default: all.")
    private Acks acks;

    @Option(
            names = "--compression",
            paramLabel = "none|gzip|snappy|lz4|zstd",
            defaultValue = "none",
            description = "Default: none.")
    private Compression compression;

    @Option(
            names = "--delivery-timeout",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "Fail a record if it is not acknowledged within this time. Default: 120.")
    private int deliveryTimeoutSeconds;

    @Mixin
    private final ProduceEncodingOptions encode;

    @Mixin
    private StartTimeoutOption startTimeout;

    @Spec
    private CommandSpec spec;

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicReference<Refusal> firstRefusal = new AtomicReference<>();

    /** A record that was not acknowledged. */
    private record Refusal(ProduceInput.Place place, LograftException why) {
        private static Refusal first(Refusal one, Refusal other) {
            return one == null || other.place.isBefore(one.place) ? other : one;
        }
    }

    public ProduceCommand(ProduceEncodingOptions encode) {
        this.encode = encode;
    }

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        ProduceLineParser records = new ProduceLineParser(topic, lineOptions());
        ProducerOptions options = producerOptions();
        // Nothing shows whether the input is endless, so the command waits only if the option says so.
        StartupRetry start = new StartupRetry(context, startTimeout.orElse(Duration.ZERO));
        start.run(() -> context.checkTopic(cluster, topic));
        if (partition != null) {
            CliContext.partition(topic, partition);
        }
        if (delay != null) {
            start.run(() -> ProduceDelayRetentionChecker.check(cluster.admin(), topic, delay, context.err()));
        }
        UnaryOperator<ProducerRecord> encoding = start.call(() -> encode.encoding(cluster));
        StoppableInputStream stdin = new StoppableInputStream(System.in);
        ProduceInput lines = input == ProduceLineParser.Form.JSON
                ? new JsonProduceInput(stdin, stdin::isStopped)
                : new ProduceInput.Lines(new LineReader(stdin, stdin::isStopped));
        CliFailure unreadable = null;
        if (Terminal.isStdinTerminal()) {
            context.err().println("Each line that you type becomes a record; Ctrl-D ends.");
        }
        try (Producer producer = cluster.producer(options);
                ProducerStallReporter waiting = new ProducerStallReporter(producer, context.err())) {
            waiting.checkEvery(ProducerStallReporter.CHECK_INTERVAL);
            context.gracefulExit().onSignal(stdin::stop, SHUTDOWN_TIMEOUT, () -> producer.close(Duration.ZERO));
            do {
                sendLines(producer, lines, line -> encoding.apply(records.record(line)));
                producer.flush();
            } while (stdin.hasMore() && firstRefusal.get() == null);
        } catch (JsonSyntaxException e) {
            unreadable = new CliFailure("INPUT", e.getMessage());
        } catch (IOException e) {
            unreadable = new CliFailure("INPUT", "standard input cannot be read: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            unreadable = new CliFailure("INPUT", lines.place() + ": " + e.getMessage());
        }
        print(context, lines, records);
        if (stdin.isStopped()) {
            context.err().println("note: ended by a signal" + cutOff(lines));
        }
        Refusal refusal = firstRefusal.get();
        if (refusal != null) {
            throw failure(refusal, lines.lineCount());
        }
        if (unreadable != null) {
            throw unreadable;
        }
        return CliCommandResult.NONE;
    }

    private ProduceLineParser.Options lineOptions() {
        headers.stream().filter(header -> header.indexOf('=') < 1).findFirst().ifPresent(header -> {
            throw new ParameterException(spec.commandLine(), "--header '" + header + "' is not K=V");
        });
        if (keySeparator != null && keySeparator.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--key-separator is empty; leave it out for records without keys");
        }
        if (keySeparator != null && input == ProduceLineParser.Form.JSON) {
            throw new ParameterException(
                    spec.commandLine(), "--key-separator is for --input text; in JSON the key has a field of its own");
        }
        if (lineHeaders != null && input == ProduceLineParser.Form.JSON) {
            throw new ParameterException(
                    spec.commandLine(), "--headers-delimiter is for --input text; JSON has \"headers\"");
        }
        if (lineHeaders != null && lineHeaders.delimiter().isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--headers-delimiter is empty");
        }
        String separator = keySeparator == null ? null : keySeparator.replace("\\t", "\t");
        return new ProduceLineParser.Options(input, separator, nullMarker, headers, partition, lineHeaders, isStrict);
    }

    private ProducerOptions producerOptions() {
        if (deliveryTimeoutSeconds <= 0) {
            throw new ParameterException(
                    spec.commandLine(), "--delivery-timeout must be at least 1 second, not " + deliveryTimeoutSeconds);
        }
        return ProducerOptions.builder()
                .acks(acks)
                .compression(compression)
                .deliveryTimeout(Duration.ofSeconds(deliveryTimeoutSeconds))
                .build();
    }

    private void sendLines(Producer producer, ProduceInput lines, Function<byte[], ProducerRecord> records)
            throws IOException {
        while (firstRefusal.get() == null) {
            byte[] line = lines.next();
            if (line == null) {
                return;
            }
            send(producer, records.apply(line), lines.place());
        }
    }

    private void send(Producer producer, ProducerRecord record, ProduceInput.Place place) {
        producer.send(delay == null ? record : record.deliverAfter(delay), (written, failure) -> {
            if (failure == null) {
                acknowledged.incrementAndGet();
            } else {
                failed.incrementAndGet();
                firstRefusal.accumulateAndGet(new Refusal(place, failure), Refusal::first);
            }
        });
    }

    private record Produced(
            String topic, long acknowledged, long failed, long linesRead, Optional<Long> firstFailedLine) {}

    private void print(CliContext context, ProduceInput lines, ProduceLineParser records) {
        Optional<Long> failedLine = Optional.ofNullable(firstRefusal.get()).map(refusal -> refusal.place.line());
        context.print(CliCommandResult.onlyAsDocument(
                new Produced(topic, acknowledged.get(), failed.get(), lines.lineCount(), failedLine)));
        context.err()
                .println(Amount.of(acknowledged.get(), "record") + " written to " + topic
                        + (acks == Acks.NONE ? ", not acknowledged" : ""));
        if (records.withoutKey() > 0) {
            context.err()
                    .println("note: " + records.withoutKey() + " of " + Amount.of(lines.lineCount(), "line")
                            + " had no separator and no key");
        }
        if (!records.ignoredFields().isEmpty()) {
            context.err().println("note: unknown fields were ignored: " + String.join(", ", records.ignoredFields()));
        }
        noteFirstLine(context, lines, records);
    }

    private static void noteFirstLine(CliContext context, ProduceInput lines, ProduceLineParser records) {
        if (records.beginsLikeUtf16()) {
            context.err()
                    .println(
                            "note: the input begins like UTF-16, and its bytes were written as they are; if it is text,"
                                    + " convert it: iconv -f UTF-16 -t UTF-8");
            return;
        }
        if (records.returnsInFirst() > 0 && records.returnsInFirst() >= lines.lineCount()) {
            context.err()
                    .println("note: the " + (lines.lineCount() == 1 ? "one" : "first") + " line has "
                            + Amount.of(records.returnsInFirst(), "carriage return") + " in it; "
                            + LineReader.CONVERT_RETURNS);
        }
    }

    private String cutOff(ProduceInput lines) {
        if (input == ProduceLineParser.Form.JSON && lines.restBytes() > 0) {
            return " before " + lines.place() + ", of which " + Amount.past(lines.restBytes(), "byte")
                    + " read and not written";
        }
        return " after " + (lines.place().element() > 0 ? lines.place() : "line " + lines.lineCount())
                + (lines.restBytes() == 0
                        ? ""
                        : "; of the next line " + Amount.past(lines.restBytes(), "byte") + " read and not written");
    }

    private CliFailure failure(Refusal refusal, long linesRead) {
        String which = failed.get() == 1 ? ", " : ", the first of them ";
        return new CliFailure(
                refusal.why.code().name(),
                Amount.past(failed.get(), "record") + " not acknowledged" + which + refusal.place + ": "
                        + refusal.why.reason() + "; the last line that was read is " + linesRead);
    }
}
