package io.lograft.cli.kafka;

import io.lograft.broker.app.logging.LoggingSetup;
import io.lograft.cli.CliFailure;
import io.lograft.cli.FileTrouble;
import io.lograft.cli.KafkaOptions;
import io.lograft.cli.Main;
import io.lograft.cli.ProcessLocale;
import io.lograft.cli.Result;
import io.lograft.cli.ResultStream;
import io.lograft.cli.TextStream;
import io.lograft.cli.ToolFormat;
import io.lograft.cli.kafka.Translation.Shape;
import io.lograft.cli.kafka.Translation.Step;
import io.lograft.client.Admin;
import io.lograft.client.Credentials;
import io.lograft.client.LograftException;
import io.lograft.client.TopicListing;
import io.lograft.model.SettingsText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The main class of the Kafka-compatible scripts, such as {@code kafka-topics.sh}. It translates their command lines,
 * and runs them with Lograft's commands. The exit status is 0 or 1, as in Kafka, and a failure is one line on standard
 * error.
 */
public final class KafkaTools {
    private static final int FILE_BYTES_MAX = 16 << 20;
    private static final int DONE = 0;
    private static final int FAILED = 1;

    private static final SortedMap<String, BiFunction<List<String>, ToolLookups, Translation>> TOOLS =
            new TreeMap<>(Map.ofEntries(
                    Map.entry("kafka-topics", TopicTools::topics),
                    Map.entry("kafka-configs", ConfigTool::configs),
                    Map.entry("kafka-acls", AclTool::acls),
                    Map.entry("kafka-cluster", ClusterTools::cluster),
                    Map.entry("kafka-broker-api-versions", ClusterTools::versions),
                    Map.entry("kafka-get-offsets", OffsetTool::offsets),
                    Map.entry("kafka-leader-election", PartitionTools::elections),
                    Map.entry("kafka-delete-records", PartitionTools::deletions),
                    Map.entry("kafka-consumer-groups", GroupTools::groups),
                    Map.entry("kafka-share-groups", ShareGroupTool::groups),
                    Map.entry("kafka-console-share-consumer", ShareConsumerTool::consume),
                    Map.entry("kafka-transactions", TransactionTool::transactions),
                    Map.entry("kafka-reassign-partitions", ReplicaTools::reassign),
                    Map.entry("kafka-console-producer", RecordTools::produce),
                    Map.entry("kafka-console-consumer", RecordTools::consume),
                    Map.entry("kafka-producer-perf-test", RecordTools::measureProducer),
                    Map.entry("kafka-consumer-perf-test", RecordTools::measureConsumer)));

    /** {@code kafka-run-class.sh} names a tool by its class, of whatever package it was in that release. */
    private static final Map<String, String> CLASSES = Map.ofEntries(
            Map.entry("GetOffsetShell", "kafka-get-offsets"),
            Map.entry("TopicCommand", "kafka-topics"),
            Map.entry("ConfigCommand", "kafka-configs"),
            Map.entry("ConsumerGroupCommand", "kafka-consumer-groups"),
            Map.entry("TransactionsCommand", "kafka-transactions"),
            Map.entry("ConsoleProducer", "kafka-console-producer"),
            Map.entry("ConsoleConsumer", "kafka-console-consumer"),
            Map.entry("ReassignPartitionsCommand", "kafka-reassign-partitions"),
            Map.entry("ProducerPerformance", "kafka-producer-perf-test"),
            Map.entry("ConsumerPerformance", "kafka-consumer-perf-test"),
            Map.entry("ShareGroupCommand", "kafka-share-groups"),
            Map.entry("ConsoleShareConsumer", "kafka-console-share-consumer"));

    private final Map<String, String> environment;
    private final ResultStream out;
    private final PrintStream err;

    private KafkaTools(Map<String, String> environment, ResultStream out, PrintStream err) {
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    /** The first argument is the name of the tool, as {@code kafka-topics.sh}. */
    public static void main(String[] args) {
        ProcessLocale.useEnglish();
        System.setProperty(LoggingSetup.KAFKA_TOOL_PROPERTY, "true");
        KafkaOptions.applyToCommand(System.getenv());
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(Arrays.asList(args), System.getenv(), ResultStream.standard(), err));
    }

    /** Runs one command line and returns its exit status; never exits the JVM. */
    public static int run(List<String> args, Map<String, String> environment, ResultStream out, PrintStream err) {
        String tool = args.get(0).replaceFirst("\\.sh$", "");
        return new KafkaTools(environment, out, new TextStream(err)).run(tool, args.subList(1, args.size()));
    }

    /** Names of all tools, without {@code .sh}. */
    static Set<String> names() {
        return TOOLS.keySet();
    }

    /** Translates a command line; throws {@link WrongToolUsageException}. */
    static Translation translate(String tool, List<String> arguments, ToolLookups surroundings) {
        if (tool.equals("kafka-run-class") && !arguments.isEmpty()) {
            String className = arguments.get(0);
            String named = CLASSES.getOrDefault(className.substring(className.lastIndexOf('.') + 1), className);
            return translate(named, arguments.subList(1, arguments.size()), surroundings);
        }
        if (!TOOLS.containsKey(tool)) {
            throw new WrongToolUsageException(
                    "there is no " + tool + " here, but " + String.join(", ", TOOLS.keySet()));
        }
        return TOOLS.get(tool).apply(arguments, surroundings);
    }

    private int run(String tool, List<String> arguments) {
        if (arguments.contains("--version")) {
            return status(Main.run(new String[] {"--version"}, environment, out, err));
        }
        int status = DONE;
        try {
            Translation translation = translate(tool, arguments, new Lookups());
            KafkaOptions.notesOfCommand(environment).forEach(note -> err.println("note: " + note));
            translation.line().notes().forEach(note -> err.println("note: " + note));
            status = run(translation);
            out.deliver();
        } catch (WrongToolUsageException e) {
            if (e.isHelp()) {
                out.print(e.getMessage() + "\n");
            } else {
                err.println("error: USAGE: " + e.getMessage());
                status = FAILED;
            }
        } catch (CliFailure e) {
            err.println("error: " + e.code() + ": " + e.getMessage());
            status = FAILED;
        } catch (LograftException e) {
            err.println("error: " + e.getMessage());
            status = FAILED;
        } catch (KafkaException e) {
            err.println("error: " + describe(e));
            status = FAILED;
        }
        err.flush();
        return status;
    }

    /**
     * Formats a failure with the name of Kafka's error code. A failure that has no such code is reported as invalid
     * client configuration.
     */
    private static String describe(KafkaException failure) {
        Errors error = Errors.forException(failure);
        boolean isKnown = error != Errors.UNKNOWN_SERVER_ERROR || failure instanceof UnknownServerException;
        String reasons = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .map(cause -> cause instanceof NoSuchFileException ? "there is no such file" : cause.getMessage())
                .filter(Objects::nonNull)
                .distinct()
                .limit(3)
                .collect(Collectors.joining(": "));
        return (isKnown ? error.name() : "INVALID_CONFIG") + ": " + reasons;
    }

    private int run(Translation translation) {
        try (ToolClients clients = new ToolClients(translation.line(), environment, err)) {
            translation.work().run(clients, out);
            clients.disconnect();
            int status = DONE;
            for (Step step : translation.steps()) {
                status = Math.max(status, run(step, clients.credentials()));
            }
            return status;
        }
    }

    private int run(Step step, Credentials credentials) {
        return switch (step.shape()) {
            case Shape.AsItIs unchanged -> command(step, credentials, ToolFormat.NONE, ResultStream.to(out), err);
            case Shape.Whole whole -> run(step, whole, credentials);
            case Shape.Sentence sentence -> {
                int status = command(
                        step, credentials, ToolFormat.NONE, ResultStream.to(OutputStream.nullOutputStream()), err);
                out.print(status == DONE ? sentence.text() : "");
                yield status;
            }
            case Shape.Records records -> {
                AtomicLong count = new AtomicLong();
                ToolFormat counting = ToolFormat.ofRecords(record -> {
                    byte[] text = records.format().print(record);
                    count.incrementAndGet();
                    return text;
                });
                // Gets the stream itself, so that it stops reading when the reader of a pipe has gone.
                int status = command(step, credentials, counting, out, err);
                err.println("Processed a total of " + count.get() + " messages");
                yield status;
            }
        };
    }

    /**
     * Runs a step and formats its result. A command may have a result and still fail, such as an election that succeeds
     * for only some partitions.
     */
    private int run(Step step, Shape.Whole shape, Credentials credentials) {
        List<Result> results = new ArrayList<>();
        ByteArrayOutputStream heldBack = new ByteArrayOutputStream();
        PrintStream notes =
                step.isHarmless().isPresent() ? new PrintStream(heldBack, true, StandardCharsets.UTF_8) : err;
        int status = command(step, credentials, ToolFormat.ofResults(results::add), ResultStream.to(out), notes);
        Optional<Result> result =
                results.stream().filter(told -> told.document().isPresent()).findFirst();
        result.map(shape.print()).ifPresent(out::print);
        result.map(shape.aside()).ifPresent(err::print);
        if (status == DONE || step.isHarmless().flatMap(result::filter).isPresent()) {
            return DONE;
        }
        err.print(heldBack.toString(StandardCharsets.UTF_8));
        return FAILED;
    }

    private int command(Step step, Credentials credentials, ToolFormat format, ResultStream output, PrintStream notes) {
        return status(Main.run(step.command().toArray(String[]::new), environment, credentials, format, output, notes));
    }

    /** Maps every failure to status 1, because Kafka's tools have no separate status for usage errors. */
    private static int status(int ofCommand) {
        return ofCommand == DONE ? DONE : FAILED;
    }

    /** Asks the cluster, and reads files. */
    private final class Lookups implements ToolLookups {
        @Override
        public List<String> topics(ToolLine line) {
            return names(line, admin -> admin.listTopics().stream().map(TopicListing::name));
        }

        @Override
        public List<String> groups(ToolLine line) {
            return names(
                    line,
                    admin -> admin.groups().list().stream()
                            .filter(group -> !group.kind().equals(GroupShapes.SHARE))
                            .map(group -> group.groupId()));
        }

        private List<String> names(ToolLine line, Function<Admin, Stream<String>> question) {
            try (ToolClients clients = new ToolClients(line, environment, err)) {
                return question.apply(clients.lograft().admin()).sorted().toList();
            }
        }

        @Override
        public String read(String file) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
                if (bytes.length > FILE_BYTES_MAX) {
                    throw new WrongToolUsageException(file + " is larger than " + FILE_BYTES_MAX + " bytes");
                }
                return SettingsText.lenient(bytes);
            } catch (NoSuchFileException e) {
                throw new WrongToolUsageException("there is no file " + file);
            } catch (IOException e) {
                throw new WrongToolUsageException("file " + file + " cannot be read: " + FileTrouble.text(e));
            }
        }
    }
}
