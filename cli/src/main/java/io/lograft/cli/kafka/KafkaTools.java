package io.lograft.cli.kafka;

import io.lograft.broker.app.logging.LoggingSetup;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.EscapingPrintStream;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.GracefulExit;
import io.lograft.cli.KafkaOptsVariable;
import io.lograft.cli.Main;
import io.lograft.cli.NestedCommands;
import io.lograft.cli.ProcessLocale;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Output;
import io.lograft.cli.kafka.TranslatedKafkaCommand.Step;
import io.lograft.cli.kafka.share.ConsoleShareConsumerTool;
import io.lograft.cli.kafka.share.ShareGroupTool;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.TopicListing;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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

    private static final SortedMap<String, BiFunction<List<String>, KafkaToolLookups, TranslatedKafkaCommand>> TOOLS =
            new TreeMap<>(Map.ofEntries(
                    Map.entry("kafka-topics", KafkaTopicsTool::topics),
                    Map.entry("kafka-configs", ConfigTool::configs),
                    Map.entry("kafka-acls", AclTool::acls),
                    Map.entry("kafka-cluster", KafkaClusterTools::cluster),
                    Map.entry("kafka-broker-api-versions", KafkaClusterTools::versions),
                    Map.entry("kafka-metadata-quorum", MetadataQuorumTool::quorum),
                    Map.entry("kafka-get-offsets", GetOffsetsTool::offsets),
                    Map.entry("kafka-leader-election", ElectionAndDeleteRecordsTools::elections),
                    Map.entry("kafka-delete-records", ElectionAndDeleteRecordsTools::deletions),
                    Map.entry("kafka-consumer-groups", ConsumerGroupsTool::groups),
                    Map.entry("kafka-share-groups", ShareGroupTool::groups),
                    Map.entry("kafka-console-share-consumer", ConsoleShareConsumerTool::consume),
                    Map.entry("kafka-transactions", TransactionTool::transactions),
                    Map.entry("kafka-reassign-partitions", ReassignPartitionsTool::reassign),
                    Map.entry("kafka-console-producer", ProducerAndConsumerTools::produce),
                    Map.entry("kafka-console-consumer", ProducerAndConsumerTools::consume),
                    Map.entry("kafka-producer-perf-test", ProducerAndConsumerTools::measureProducer),
                    Map.entry("kafka-consumer-perf-test", ProducerAndConsumerTools::measureConsumer)));

    /** {@code kafka-run-class.sh} names a tool by its class, of whatever package it was in that release. */
    private static final Map<String, String> CLASSES = Map.ofEntries(
            Map.entry("GetOffsetShell", "kafka-get-offsets"),
            Map.entry("MetadataQuorumCommand", "kafka-metadata-quorum"),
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

    /** Classes that old tutorials run, and the command that does their job today. */
    private static final Map<String, String> SUCCESSORS = Map.of(
            "ConsumerOffsetChecker", "kafka-consumer-groups.sh --describe --group GROUP",
            "CreateTopicCommand", "kafka-topics.sh --create --topic TOPIC",
            "ListTopicCommand", "kafka-topics.sh --describe",
            "DeleteTopicCommand", "kafka-topics.sh --delete --topic TOPIC",
            "PreferredReplicaLeaderElectionCommand",
                    "kafka-leader-election.sh --election-type preferred --all-topic-partitions",
            "SimpleConsumerShell", "kafka-console-consumer.sh --topic TOPIC --partition N",
            "DumpLogSegments", "lograft log dump FILE",
            "ShutdownBroker", "lograft broker drain ID");

    private final Map<String, String> environment;
    private final CommandOutputStream out;
    private final PrintStream err;

    /** Serves the look-ups and the work alike; null until one of them needs it. */
    private KafkaToolClients clients;

    private KafkaTools(Map<String, String> environment, CommandOutputStream out, PrintStream err) {
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    /** The first argument is the name of the tool, as {@code kafka-topics.sh}. */
    public static void main(String[] args) {
        ProcessLocale.useEnglish();
        GracefulExit.replaceWaitOfSdk();
        System.setProperty(LoggingSetup.KAFKA_TOOL_PROPERTY, "true");
        KafkaOptsVariable.applyToCommand(System.getenv());
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(Arrays.asList(args), System.getenv(), CommandOutputStream.standard(), err));
    }

    /** Runs one command line and returns its exit status; never exits the JVM. */
    public static int run(
            List<String> args, Map<String, String> environment, CommandOutputStream out, PrintStream err) {
        String tool = args.get(0).replaceFirst("\\.sh$", "");
        return new KafkaTools(environment, out, new EscapingPrintStream(err)).run(tool, args.subList(1, args.size()));
    }

    /** Names of all tools, without {@code .sh}. */
    static Set<String> names() {
        return TOOLS.keySet();
    }

    /** Translates a command line; throws {@link KafkaToolUsageException}. */
    static TranslatedKafkaCommand translate(String tool, List<String> arguments, KafkaToolLookups lookups) {
        if (tool.equals("kafka-run-class") && !arguments.isEmpty()) {
            String className = arguments.get(0);
            String simpleName = className.substring(className.lastIndexOf('.') + 1);
            if (SUCCESSORS.containsKey(simpleName)) {
                throw new KafkaToolUsageException(
                        "there is no " + simpleName + " here; run " + SUCCESSORS.get(simpleName));
            }
            return translate(
                    CLASSES.getOrDefault(simpleName, className), arguments.subList(1, arguments.size()), lookups);
        }
        if (!TOOLS.containsKey(tool)) {
            throw new KafkaToolUsageException(
                    "there is no " + tool + " here, but " + String.join(", ", TOOLS.keySet()));
        }
        return TOOLS.get(tool).apply(arguments, lookups);
    }

    private int run(String tool, List<String> arguments) {
        if (arguments.contains("--version")) {
            return status(Main.run(new String[] {"--version"}, environment, out, err));
        }
        int status = DONE;
        try {
            TranslatedKafkaCommand translation = translate(tool, arguments, new Lookups());
            KafkaOptsVariable.notesOfCommand(environment).forEach(note -> err.println("note: " + note));
            translation.line().notes().forEach(note -> err.println("note: " + note));
            status = run(translation);
            out.flushChecked();
        } catch (KafkaToolUsageException e) {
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
        } finally {
            if (clients != null) {
                clients.close();
            }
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

    private KafkaToolClients clients(KafkaToolCommandLine line) {
        if (clients == null) {
            clients = new KafkaToolClients(line, environment, err);
        }
        return clients;
    }

    private int run(TranslatedKafkaCommand translation) {
        KafkaToolClients shared = clients(translation.line());
        translation.work().run(shared, out);
        List<Step> steps = translation.steps();
        if (steps.isEmpty()) {
            return DONE;
        }
        // A command that writes or reads records ends by closing its connection, so it has its own.
        boolean isStreaming = steps.stream()
                .anyMatch(step -> step.shape() instanceof Output.Passthrough || step.shape() instanceof Output.Records);
        if (isStreaming) {
            shared.disconnect();
        }
        NestedCommands commands = new NestedCommands(
                Main.catalog(),
                environment,
                shared.credentials(),
                isStreaming ? Optional.empty() : Optional.of(shared::lograft));
        List<Boolean> outcomes = KafkaToolItems.run(translation.stepsByItem(), out, err, (ofItem, stdout, stderr) -> {
            KafkaToolStepRunner runner = new KafkaToolStepRunner(commands, stdout, stderr);
            boolean isDone = true;
            for (Step step : ofItem) {
                isDone &= runner.run(step);
            }
            return isDone;
        });
        return outcomes.contains(false) ? FAILED : DONE;
    }

    /** Maps every failure to status 1, because Kafka's tools have no separate status for usage errors. */
    private static int status(int ofCommand) {
        return ofCommand == DONE ? DONE : FAILED;
    }

    /** Asks the cluster, and reads files. */
    private final class Lookups implements KafkaToolLookups {
        /** A command line may have many patterns, which share this list; null until the first. */
        private List<String> topics;

        @Override
        public List<String> topics(KafkaToolCommandLine line) {
            if (topics == null) {
                topics = names(line, admin -> admin.listTopics().stream().map(TopicListing::name));
            }
            return topics;
        }

        @Override
        public List<String> groups(KafkaToolCommandLine line) {
            return names(
                    line,
                    admin -> admin.groups().list().stream()
                            .filter(group -> !group.kind().equals(ConsumerGroupsToolFormatter.SHARE))
                            .map(group -> group.groupId()));
        }

        private List<String> names(KafkaToolCommandLine line, Function<Admin, Stream<String>> query) {
            return query.apply(clients(line).lograft().admin()).sorted().toList();
        }

        @Override
        public String read(String file) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
                if (bytes.length > FILE_BYTES_MAX) {
                    throw new KafkaToolUsageException(file + " is larger than " + FILE_BYTES_MAX + " bytes");
                }
                return Utf8Text.decode(bytes);
            } catch (NoSuchFileException e) {
                throw new KafkaToolUsageException("there is no file " + file);
            } catch (IOException e) {
                throw new KafkaToolUsageException("file " + file + " cannot be read: " + FileErrorMessages.text(e));
            }
        }
    }
}
