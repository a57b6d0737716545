package io.lograft.cli;

import io.lograft.broker.report.FindingRules;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.LograftOptions;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The global options and output streams of a CLI command, and its way to connect to the cluster.
 *
 * @param catalog the commands and options of this command line
 * @param connection selects the cluster
 * @param credentialsOverride credentials that override those in {@link #security}
 * @param sharedCluster the connection of the tool that runs this command, which that tool closes
 * @param format the output format
 * @param tool overrides the format when the command runs as one of Kafka's tools
 * @param out for results
 * @param err for progress, notes and errors
 * @param gracefulExit lets the command finish its work when a signal ends the process
 * @param beforeConnecting prints notes about the cluster and the credentials
 */
public record CliContext(
        CommandCatalog catalog,
        CliConnectionResolver connection,
        Optional<Credentials> credentialsOverride,
        Optional<Supplier<Lograft>> sharedCluster,
        OutputFormat format,
        KafkaToolOutputFormat tool,
        CommandOutputStream out,
        PrintStream err,
        GracefulExit gracefulExit,
        Consumer<CliContext> beforeConnecting) {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** The context of a command, from its {@code @Spec CommandSpec}. */
    public static CliContext of(CommandSpec spec) {
        return ((RootCommand) spec.root().userObject()).context();
    }

    /** Returns the rules with which the options add their findings. */
    public List<FindingRules> findingRules() {
        return catalog.extensions().stream()
                .flatMap(option -> option.findingRules().stream())
                .toList();
    }

    /** Returns the bootstrap brokers, as {@code HOST:PORT,…}. */
    public String bootstrap() {
        return connection.bootstrap();
    }

    /** The directory of the client's files, for a secure cluster. */
    public Optional<Path> security() {
        return connection.security();
    }

    /** The process's environment variables. */
    public Map<String, String> environment() {
        return connection.environment();
    }

    /** Whether the command line names a cluster, by an address or a profile. */
    public boolean namesCluster() {
        return connection.bootstrapOption().or(connection::profileOption).isPresent();
    }

    /** Connects to the cluster. The caller closes the client. Throws CliFailure with USAGE for a malformed address. */
    public Lograft connect() {
        return connect(bootstrap(), credentials());
    }

    /** Connects to these bootstrap brokers with the CLI's timeouts. */
    public static Lograft connect(String bootstrap, Credentials credentials) {
        return Lograft.connect(
                options(bootstrap).withRequestTimeout(REQUEST_TIMEOUT).withConnectTimeout(CONNECT_TIMEOUT),
                credentials);
    }

    /** Connects with the SDK's default timeouts, for runs that measure what applications get. */
    public Lograft connectWithSdkTimeouts() {
        return Lograft.connect(options(bootstrap()), credentials());
    }

    /** Returns the command with the options that select this cluster and these credentials, if any are needed. */
    public String againstThisCluster(ShellCommand command) {
        return againstThisCluster(command.toString());
    }

    /** Adds the options that select this cluster and these credentials to a command that a broker has advised. */
    public String againstThisCluster(String command) {
        return command.replaceFirst("^lograft", Matcher.quoteReplacement("lograft" + connection.options()));
    }

    /** Returns the credentials, normally from {@code --security} or the profile. Every way to connect calls this. */
    public Credentials credentials() {
        Credentials credentials =
                credentialsOverride.or(() -> security().map(Credentials::of)).orElseGet(Credentials::none);
        beforeConnecting.accept(this);
        return credentials;
    }

    /** Throws CliFailure with USAGE for a malformed address. */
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

    /** Fails at once if no broker responds or the topic does not exist, instead of waiting for either. */
    public void checkTopic(Lograft cluster, String topic) {
        checkTopics(cluster, List.of(topic));
    }

    /** Fails at once if no broker responds or one of these topics does not exist. */
    public void checkTopics(Lograft cluster, Collection<String> topics) {
        if (topics.isEmpty()) {
            return;
        }
        Set<String> unlisted = new LinkedHashSet<>(topics);
        cluster.admin().listTopics().forEach(listed -> unlisted.remove(listed.name()));
        for (String topic : unlisted) {
            try {
                // The list omits topics that the user may not see. Describing the topic distinguishes that from a
                // missing topic.
                cluster.admin().describeTopic(topic);
            } catch (LograftException refused) {
                throw refused.code() != ErrorCode.UNKNOWN_TOPIC
                        ? refused
                        : new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "'; create it first");
            }
        }
    }

    /** Returns the partition that the user named. Throws with UNKNOWN_PARTITION for a negative number. */
    public static TopicPartition partition(String topic, int number) {
        if (number < 0) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION, "no partition " + number + " of topic '" + topic + "'");
        }
        return new TopicPartition(topic, number);
    }

    /**
     * Returns whether the output is JSON. Only commands that stream records or print through the broker's code need
     * this; the others print a {@link CliCommandResult}.
     */
    public boolean isJson() {
        return format == OutputFormat.JSON;
    }

    /** Returns the stream for prompts and progress: stdout, or stderr if the output is JSON. */
    public PrintStream messageStream() {
        return isJson() ? err : out;
    }

    /** Shows a result in the form that was asked for. */
    public void print(CliCommandResult result) {
        tool.results().ifPresentOrElse(printer -> printer.accept(result), () -> format.print(result, out));
        result.afterwards().run();
    }
}
