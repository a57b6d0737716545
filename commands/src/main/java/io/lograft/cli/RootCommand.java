package io.lograft.cli;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.profile.CliConnectionNoticePrinter;
import io.lograft.cli.profile.ConnectionProfileStore;
import io.lograft.client.Acks;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.Failure;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The root command of the {@code lograft} CLI. The exit status is 0 for success, 1 for failure (with one line
 * {@code error: CODE: why} on stderr), and 2 for a usage error. {@code apply --dry-run} has 3 for a difference.
 *
 * <p>Most commands extend {@link ConnectedCommand} and return a {@link CliCommandResult}. The others implement
 * {@code Callable<Integer>} and use {@link CliContext#of}.
 */
@Command(
        name = "lograft",
        description = "A distributed, replicated commit log.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = RootCommand.Version.class,
        synopsisSubcommandLabel = "NOUN VERB",
        footer = {"", "'lograft help NOUN' lists its verbs, and 'lograft help NOUN VERB' describes a command."})
public final class RootCommand implements Callable<Integer> {
    public static final int DONE = 0;
    static final int FAILED = 1;
    static final int WRONG_USAGE = 2;

    @Option(
            names = {"--bootstrap", "-b"},
            paramLabel = "HOST:PORT,…",
            scope = ScopeType.INHERIT,
            description =
                    "Bootstrap brokers; one live broker is enough. Default: $LOGRAFT_BOOTSTRAP, the profile in use, or localhost:7400.")
    private String bootstrap;

    @Option(
            names = "--security",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "The client's files for a secure cluster. Default: $LOGRAFT_SECURITY, or those of the profile.")
    private String security;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description =
                    "The profile with the cluster's address and credentials. The variables are then ignored. Default: $LOGRAFT_PROFILE.")
    private String profile;

    @Option(
            names = {"--output", "-o"},
            paramLabel = "table|json",
            defaultValue = "table",
            scope = ScopeType.INHERIT,
            description = "Output format. Default: table.")
    private OutputFormat format;

    @Spec
    private CommandSpec spec;

    private final CommandCatalog catalog;
    private final Map<String, String> environment;
    private final Optional<Credentials> credentials;
    private final Optional<Supplier<Lograft>> sharedCluster;
    private final CliConnectionNoticePrinter notes = new CliConnectionNoticePrinter();

    /** The parser of the last command line; null before the first. */
    private CommandLine parser;

    // These belong to the command line that is running.
    private KafkaToolOutputFormat tool;
    private CommandOutputStream out;
    private PrintStream err;
    private GracefulExit end;
    private Optional<CliFailure> printedFailure = Optional.empty();

    RootCommand(CommandCatalog catalog, Map<String, String> environment) {
        this(catalog, environment, Optional.empty(), Optional.empty());
    }

    /** Creates the root for {@link NestedCommands}. */
    RootCommand(
            CommandCatalog catalog,
            Map<String, String> environment,
            Optional<Credentials> credentials,
            Optional<Supplier<Lograft>> sharedCluster) {
        this.catalog = catalog;
        this.environment = environment;
        this.credentials = credentials;
        this.sharedCluster = sharedCluster;
    }

    /** Runs the command line and exits the JVM. */
    public static void runAndExit(CommandCatalog catalog, String[] args) {
        ProcessLocale.useEnglish();
        GracefulExit.replaceWaitOfSdk();
        PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        KafkaOptsVariable.applyToCommand(System.getenv());
        System.exit(run(catalog, args, System.getenv(), CommandOutputStream.standard(), err));
    }

    /** How a command line ended: its exit status, and the failure that it printed, if any. */
    public record Exit(int status, Optional<CliFailure> failure) {}

    /** Runs one command line and returns its exit status; never exits the JVM. */
    public static int run(
            CommandCatalog catalog,
            String[] args,
            Map<String, String> environment,
            CommandOutputStream out,
            PrintStream err) {
        try (GracefulExit end = new GracefulExit()) {
            return new RootCommand(catalog, environment)
                    .execute(args, KafkaToolOutputFormat.NONE, out, err, end)
                    .status();
        }
    }

    /** Runs one command line. Another may follow once it has ended. */
    Exit execute(
            String[] args,
            KafkaToolOutputFormat ofTool,
            CommandOutputStream output,
            PrintStream errors,
            GracefulExit exit) {
        tool = ofTool;
        out = output;
        err = new EscapingPrintStream(errors);
        end = exit;
        printedFailure = Optional.empty();
        CommandLine commandLine = commandLine(args);
        commandLine.setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        commandLine.setErr(new PrintWriter(err, true, StandardCharsets.UTF_8));
        commandLine.setParameterExceptionHandler(RootCommand::onWrongUsage);
        commandLine.setExecutionExceptionHandler((e, line, parsed) -> onFailure(e));
        int status = commandLine.execute(words(args, commandLine));
        try {
            out.flushChecked();
        } catch (CliFailure e) {
            // A command that failed has reported its own cause, which may be this one.
            status = status == DONE ? onFailure(e) : status;
        }
        err.flush();
        return new Exit(status, printedFailure);
    }

    /** A parser for this command line, which may lack the other commands. */
    private CommandLine commandLine(String[] args) {
        String requested = IntStream.range(0, args.length)
                .filter(at -> at == 0
                        || !List.of("--security", "--profile", "--output", "-o").contains(args[at - 1]))
                .mapToObj(at -> args[at])
                .filter(catalog.nouns()::containsKey)
                .findFirst()
                .orElse(null);
        if (parser == null || requested == null || !parser.getSubcommands().containsKey(requested)) {
            parser = newParser(requested);
        }
        // In --topic=-h, the value is no option, but picocli refuses it as if the two were separate words.
        parser.setAllowOptionsAsOptionParameters(Stream.of(args)
                .takeWhile(word -> !word.equals("--"))
                .anyMatch(word -> word.matches("(?s)--[a-z-]+=-.*")));
        return parser;
    }

    /** Builds a parser for the command with this noun, or for all commands if it is null. */
    private CommandLine newParser(String requested) {
        CommandLine commandLine = new CommandLine(this);
        catalog.nouns().forEach((noun, command) -> {
            if (requested == null || requested.equals(noun) || requested.equals(CommandCatalog.COMPLETION)) {
                commandLine.addSubcommand(noun, command.get());
            }
        });
        // Only Kafka's tools pass credentials, and those tools do not support argument files.
        commandLine.setExpandAtFiles(credentials.isEmpty());
        // "table" is a noun, and also a value of --output.
        commandLine.setAllowSubcommandsAsOptionParameters(true);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.registerConverter(Acks.class, RootCommand::acks);
        return commandLine;
    }

    /** Reads a command line without running it, and returns the command that it names; throws ParameterException. */
    static CommandSpec parse(CommandCatalog catalog, String... args) {
        CommandLine commandLine = new RootCommand(catalog, Map.of()).commandLine(args);
        ParseResult parsed = commandLine.parseArgs(words(args, commandLine));
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        return parsed.commandSpec();
    }

    /** Fails with a usage error, because no subcommand was given. */
    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    /**
     * Prepares the arguments for picocli, which reads {@code @FILE} as an argument file and unescapes {@code @@TEXT}.
     */
    private static String[] words(String[] args, CommandLine commandLine) {
        String[] words = KafkaOptionAliases.translate(rewriteHelp(args), commandLine.getCommandSpec());
        boolean isLiteral = false;
        for (int i = 0; i < words.length && commandLine.isExpandAtFiles(); i++) {
            // After "--" come names, or the words of a worker's command, such as curl's "@body.json".
            isLiteral |= words[i].equals("--");
            if (words[i].startsWith("@")) {
                File file = new File(words[i].replaceFirst("^@+", ""));
                boolean isText = i > 0 && words[i - 1].matches("--[a-z-]*(separator|delimiter|marker|format)");
                words[i] = isLiteral || isText || !file.exists() || file.isDirectory() ? "@" + words[i] : words[i];
            }
        }
        return words;
    }

    /** Rewrites {@code help topic create} to {@code topic create --help}. */
    private static String[] rewriteHelp(String[] args) {
        if (args.length == 0 || !args[0].equals("help")) {
            return args;
        }
        return Stream.concat(Stream.of(args).skip(1), Stream.of("--help")).toArray(String[]::new);
    }

    /** Parses acks, given as a name or as Kafka's number. */
    private static Acks acks(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "all", "-1" -> Acks.ALL;
            case "leader", "1" -> Acks.LEADER;
            case "none", "0" -> Acks.NONE;
            default -> throw new TypeConversionException("'" + text + "' is not one of all, leader, none");
        };
    }

    /** Returns the bootstrap brokers for a Kafka tool whose command line names none. */
    public static String defaultBootstrap(Map<String, String> environment) {
        if (CliConnectionResolver.profileVariable(environment).isPresent()) {
            throw new CliFailure(
                    CliFailure.USAGE, "Kafka's commands do not read LOGRAFT_PROFILE; pass --bootstrap-server");
        }
        return CliConnectionResolver.bootstrapVariable(environment).orElse(CliConnectionResolver.DEFAULT_BOOTSTRAP);
    }

    CliContext context() {
        // Kafka's tools bring their own credentials, which are not for the cluster of a profile.
        ConnectionProfileStore profiles = new ConnectionProfileStore(credentials.isPresent() ? Map.of() : environment);
        CliConnectionResolver choice = new CliConnectionResolver(
                Optional.ofNullable(bootstrap).or(() -> credentials.map(ofTool -> defaultBootstrap(environment))),
                Optional.ofNullable(security),
                Optional.ofNullable(profile),
                environment,
                profiles::read,
                credentials.isPresent());
        return new CliContext(
                catalog,
                choice,
                credentials,
                sharedCluster,
                format,
                tool,
                out,
                err,
                end,
                context -> notes.printOnce(context, spec.commandLine().getParseResult()));
    }

    private static int onWrongUsage(ParameterException e, String[] args) {
        CommandLine line = e.getCommandLine();
        line.getErr().println("error: USAGE: " + oneLine(UsageErrorFormatter.text(e)));
        if (e.getClass().equals(ParameterException.class)
                && !line.getSubcommands().isEmpty()) {
            // The command is only incomplete, so its usage is printed.
            line.usage(line.getErr());
        } else {
            line.getErr().println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        }
        return WRONG_USAGE;
    }

    private int onFailure(Exception e) {
        CliFailure failure = describe(e);
        printedFailure = Optional.of(failure);
        err.println("error: " + failure.code() + ": " + oneLine(failure.getMessage()));
        return failure.code().equals(CliFailure.USAGE) ? WRONG_USAGE : FAILED;
    }

    private CliFailure describe(Exception e) {
        return switch (e) {
            case CliFailure failure -> failure;
            case LograftException thrown -> advise(thrown.failure());
            case IOException failed -> new CliFailure("STORAGE_ERROR", FileErrorMessages.text(failed));
            case UncheckedIOException failed -> describe(failed.getCause());
            default -> new CliFailure("INTERNAL", e.toString());
        };
    }

    /** Words the remedy of an SDK failure for the command line. A broker's own advice names its options already. */
    private CliFailure advise(Failure failure) {
        if (isNoBrokerListening(failure)) {
            return new CliFailure("UNAVAILABLE", context().connection().noBrokerAdvice());
        }
        if (isOtherPort(String.valueOf(failure.message()))) {
            return new CliFailure(
                    "UNAVAILABLE",
                    context().bootstrap()
                            + " is not the gRPC port of a broker (7400 by default), or the broker is older than this"
                            + " command: " + failure.message());
        }
        return new CliFailure(failure.code().name(), failure.message());
    }

    /**
     * Returns whether a bootstrap broker refused the connection. Commands also connect to other clusters and to
     * discovered brokers, which do not count.
     */
    private boolean isNoBrokerListening(Failure failure) {
        return credentials.isEmpty()
                && failure.remedy() == Failure.Remedy.START_BROKER
                && Stream.of(context().bootstrap().split(",", -1))
                        .map(String::strip)
                        .anyMatch(address -> address.equals(failure.details().get(Failure.ADDRESS)));
    }

    /** Recognises the texts that gRPC gives a client for responses from the Raft port and the HTTP port. */
    private static boolean isOtherPort(String message) {
        return message.contains("Method not found: lograft.") || message.contains("frame was not SETTINGS");
    }

    private static String oneLine(String message) {
        return TerminalEscaper.escapeLine(String.valueOf(message).replaceAll("\\s*\\R\\s*", " "));
    }

    /** Version from the jar's manifest. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = RootCommand.class.getPackage().getImplementationVersion();
            return new String[] {"lograft " + (version == null ? "development" : version)};
        }
    }
}
