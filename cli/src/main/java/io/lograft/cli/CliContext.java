package io.lograft.cli;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The global options and the streams of a command.
 *
 * @param choice the cluster to ask
 * @param given credentials that count instead of those in {@link #security}
 * @param format how to print
 * @param tool what one of Kafka's tools prints instead
 * @param out results
 * @param err progress, notes and errors
 * @param end for commands that have to finish something when a signal ends the process
 * @param beforeConnecting prints notes about the cluster and the credentials
 */
public record CliContext(
        ClusterChoice choice,
        Optional<Credentials> given,
        OutputFormat format,
        ToolFormat tool,
        ResultStream out,
        PrintStream err,
        GracefulExit end,
        Consumer<CliContext> beforeConnecting) {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** The context of a command, from its {@code @Spec CommandSpec}. */
    public static CliContext of(CommandSpec spec) {
        return ((Main) spec.root().userObject()).context();
    }

    /** The brokers to ask first, {@code HOST:PORT,…}. */
    public String bootstrap() {
        return choice.bootstrap();
    }

    /** The directory of the client's files, for a secure cluster. */
    public Optional<Path> security() {
        return choice.security();
    }

    /** The process's environment variables. */
    public Map<String, String> environment() {
        return choice.environment();
    }

    /** Whether the command line names a cluster, by an address or a profile. */
    public boolean namesCluster() {
        return choice.bootstrapOption().or(choice::profileOption).isPresent();
    }

    /** Connects to the cluster; throws CliFailure with USAGE for addresses that are none. The caller closes it. */
    public Lograft connect() {
        return connect(bootstrap(), credentials());
    }

    /** The same without a context. */
    public static Lograft connect(String bootstrap, Credentials credentials) {
        return Lograft.connect(
                options(bootstrap).withRequestTimeout(REQUEST_TIMEOUT).withConnectTimeout(CONNECT_TIMEOUT),
                credentials);
    }

    /** The same with the SDK's own timeouts, for runs that measure what applications get. */
    public Lograft connectWithSdkTimeouts() {
        return Lograft.connect(options(bootstrap()), credentials());
    }

    /** A command that begins with {@code lograft}, with options if it would else ask another cluster. */
    public String againstThisCluster(String command) {
        return "lograft" + choice.options() + command.substring("lograft".length());
    }

    /** By {@code --security} or the profile. Every way to connect asks for them. */
    public Credentials credentials() {
        Credentials credentials =
                given.or(() -> security().map(Credentials::of)).orElseGet(Credentials::none);
        beforeConnecting.accept(this);
        return credentials;
    }

    /** Throws CliFailure with USAGE for addresses that are none. */
    public static void checkBootstrap(String bootstrap) {
        options(bootstrap);
    }

    private static LograftOptions options(String bootstrap) {
        try {
            return LograftOptions.of(bootstrap);
        } catch (IllegalArgumentException e) {
            throw new CliFailure(CliFailure.USAGE, "--bootstrap: " + e.getMessage());
        }
    }

    /** Fails at once where no broker answers or the topic does not exist, instead of waiting for either. */
    public void checkTopic(Lograft cluster, String topic) {
        if (cluster.admin().listTopics().stream()
                .noneMatch(listed -> listed.name().equals(topic))) {
            try {
                // The list leaves out topics that the user may not see; a question by name tells that from a missing
                // topic.
                cluster.admin().describeTopic(topic);
            } catch (LograftException refused) {
                throw refused.code() != ErrorCode.UNKNOWN_TOPIC
                        ? refused
                        : new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "'; create it first");
            }
        }
    }

    /** A partition that the user named; throws with UNKNOWN_PARTITION for a number that none can have. */
    public static TopicPartition partition(String topic, int number) {
        if (number < 0) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION, "no partition " + number + " of topic '" + topic + "'");
        }
        return new TopicPartition(topic, number);
    }

    /** For streams of records, and for work that the broker's code prints. Other commands print a {@link Result}. */
    public boolean isJson() {
        return format == OutputFormat.JSON;
    }

    /** Where questions and progress go: to the output, unless a program reads that. */
    public PrintStream forPeople() {
        return isJson() ? err : out;
    }

    /** Shows a result in the form that was asked for. */
    public void print(Result result) {
        tool.results().ifPresentOrElse(printer -> printer.accept(result), () -> format.print(result, out));
        result.afterwards().run();
    }
}
