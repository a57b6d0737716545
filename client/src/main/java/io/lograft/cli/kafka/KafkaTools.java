package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import io.lograft.cli.FileTrouble;
import io.lograft.cli.Main;
import io.lograft.cli.ResultStream;
import io.lograft.cli.TextStream;
import io.lograft.cli.kafka.Translation.Shape;
import io.lograft.cli.kafka.Translation.Step;
import io.lograft.cli.security.HolderFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Runs a command line of one of Kafka's tools by our own commands. Exit status 0 or 1, as Kafka has it; a failure is
 * one line on standard error.
 */
public final class KafkaTools {
    private static final int DONE = 0;
    private static final int FAILED = 1;

    private static final SortedMap<String, BiFunction<List<String>, ToolLookups, Translation>> TOOLS =
            new TreeMap<>(Map.ofEntries(
                    Map.entry("kafka-topics", TopicTools::topics),
                    Map.entry("kafka-configs", TopicTools::configs),
                    Map.entry("kafka-get-offsets", TopicTools::offsets),
                    Map.entry("kafka-leader-election", TopicTools::elections),
                    Map.entry("kafka-delete-records", TopicTools::deletions),
                    Map.entry("kafka-consumer-groups", GroupTools::groups),
                    Map.entry("kafka-reassign-partitions", ReplicaTools::reassign),
                    Map.entry("kafka-console-producer", RecordTools::produce),
                    Map.entry("kafka-console-consumer", RecordTools::consume),
                    Map.entry("kafka-producer-perf-test", RecordTools::measureProducer),
                    Map.entry("kafka-consumer-perf-test", RecordTools::measureConsumer)));

    /** {@code kafka-run-class.sh} names a tool by its class, of whatever package it was in that release. */
    private static final Map<String, String> CLASSES = Map.of(
            "GetOffsetShell", "kafka-get-offsets",
            "TopicCommand", "kafka-topics",
            "ConfigCommand", "kafka-configs",
            "ConsumerGroupCommand", "kafka-consumer-groups",
            "ConsoleProducer", "kafka-console-producer",
            "ConsoleConsumer", "kafka-console-consumer",
            "ReassignPartitionsCommand", "kafka-reassign-partitions",
            "ProducerPerformance", "kafka-producer-perf-test",
            "ConsumerPerformance", "kafka-consumer-perf-test");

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
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(Arrays.asList(args), System.getenv(), ResultStream.standard(), err));
    }

    /** Runs one command line and returns its exit status; never exits the JVM. */
    static int run(List<String> args, Map<String, String> environment, ResultStream out, PrintStream err) {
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
            arguments.stream()
                    .filter(word -> word.endsWith(HolderFiles.KAFKA_SETTINGS))
                    .forEach(word -> checkUnchanged(Path.of(word.replaceFirst("^--[a-z.-]+=", ""))));
            Translation translation = translate(tool, arguments, new Lookups());
            translation.notes().forEach(note -> err.println("note: " + note));
            for (Step step : translation.steps()) {
                status = Math.max(status, run(step));
            }
            out.deliver();
        } catch (FailedLookupException told) {
            status = FAILED;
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
        }
        err.flush();
        return status;
    }

    private int run(Step step) {
        if (step.shape() instanceof Shape.Whole whole) {
            return run(step, whole);
        }
        if (step.shape() instanceof Shape.Records records) {
            RecordLinesOut lines = new RecordLinesOut(out, records.format());
            int status = status(Main.run(words(step), environment, lines, err));
            err.println("Processed a total of " + lines.count() + " messages");
            return status;
        }
        return status(Main.run(words(step), environment, out, err));
    }

    private int run(Step step, Shape.Whole shape) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        PrintStream notes = step.areFailuresShown() ? new PrintStream(captured, true, StandardCharsets.UTF_8) : err;
        int status = status(Main.run(words(step), environment, printed, notes));
        String output = Documents.withEscapedTexts(printed.toString(StandardCharsets.UTF_8));
        boolean isShown = !output.isEmpty() || status == DONE;
        if (isShown) {
            out.print(shape.print().apply(output));
            err.print(shape.aside().apply(output));
        } else {
            err.print(captured.toString(StandardCharsets.UTF_8));
        }
        return isShown && step.areFailuresShown() ? DONE : status;
    }

    /** The files beside it are used in its place, so any edit of it would be passed over. */
    private static void checkUnchanged(Path settings) {
        try {
            if (!Files.readString(settings)
                    .equals(HolderFiles.in(settings.toAbsolutePath().getParent())
                            .kafkaSettings())) {
                throw new IOException("it was changed");
            }
        } catch (IOException other) {
            throw new WrongToolUsageException(
                    settings + " is taken only as and where \"lograft security\" wrote it: " + FileTrouble.text(other));
        }
    }

    private static String[] words(Step step) {
        return step.command().toArray(String[]::new);
    }

    /** Kafka's tools know no status of their own for wrong usage. */
    private static int status(int ofCommand) {
        return ofCommand == DONE ? DONE : FAILED;
    }

    /** The look-up failed, and its command has printed the reason. */
    private static final class FailedLookupException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Asks the cluster, and reads files. */
    private final class Lookups implements ToolLookups {
        @Override
        public List<String> topics(ToolLine line) {
            return names(line.command("topic", "list"), "name");
        }

        @Override
        public List<String> groups(ToolLine line) {
            return names(line.command("group", "list"), "group");
        }

        private List<String> names(ToolLine.Command command, String field) {
            ByteArrayOutputStream printed = new ByteArrayOutputStream();
            String[] words = command.with("--output", "json").words().toArray(String[]::new);
            if (Main.run(words, environment, printed, err) != DONE) {
                throw new FailedLookupException();
            }
            return Documents.objects(printed.toString(StandardCharsets.UTF_8)).stream()
                    .map(object -> object.get(field).getAsString())
                    .sorted()
                    .toList();
        }

        @Override
        public String read(String file) {
            try {
                return Files.readString(Path.of(file));
            } catch (NoSuchFileException e) {
                throw new WrongToolUsageException("there is no file " + file);
            } catch (IOException e) {
                throw new WrongToolUsageException("file " + file + " cannot be read: " + e.getMessage());
            }
        }
    }
}
