package io.lograft.cli.broker;

import io.lograft.broker.app.BrokerNode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.KafkaServerProperties;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import io.lograft.broker.app.config.LocalMachineProbe;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.disk.StartupErrorFormatter;
import io.lograft.broker.app.listeners.InsecureListenerGuard;
import io.lograft.broker.app.listeners.PortTakenException;
import io.lograft.broker.app.logging.LoggingSettingsApplier;
import io.lograft.broker.app.logging.LoggingSetup;
import io.lograft.broker.app.logging.StdoutFileRotator;
import io.lograft.broker.app.member.RegistrationRefusedException;
import io.lograft.broker.app.process.OsProcessState;
import io.lograft.broker.app.process.ThreadPoolSizing;
import io.lograft.broker.cluster.OutdatedMetadataException;
import io.lograft.broker.host.LastDirectoryFailedException;
import io.lograft.broker.report.Json;
import io.lograft.broker.transport.NetworkTransport;
import io.lograft.cli.CliExtension;
import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.Deadline;
import io.lograft.cli.KafkaOptsVariable;
import io.lograft.cli.ProcessLocale;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.broker.BrokerDaemonStarter.Return;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.record.Compression;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a broker process. {@code start} runs a broker until SIGTERM shuts it down cleanly. {@code stop}
 * signals the broker that was started with the same configuration.
 *
 * <p>The exit status is 0 for success, 1 for failure and 2 for a usage error. A failure prints one line on standard
 * error.
 */
public final class BrokerProcess {
    /** The class that knows all options and starts this one. The process also logs under its name. */
    static final String MAIN_CLASS = "io.lograft.cli.broker.BrokerMain";

    private static final Duration STOP_MAX = Duration.ofSeconds(60);
    private static final long POLL_MS = 20;
    private static final String HOME_VARIABLE = "LOGRAFT_HOME";

    /** Starts a broker, which runs until it is closed. */
    interface NodeFactory {
        /** Returns once the broker has started. It reports readiness separately, on its HTTP port. */
        AutoCloseable start(LoadedBrokerConfig reading) throws Exception;
    }

    private final Map<String, String> environment;
    private final NodeFactory nodes;
    private final PrintStream out;
    private final PrintStream err;

    BrokerProcess(Map<String, String> environment, NodeFactory nodes, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.nodes = nodes;
        this.out = out;
        this.err = err;
    }

    /** Runs the command line of a broker with these options, and exits the JVM. */
    public static void runAndExit(List<CliExtension> extensions, List<String> args) {
        becomeBroker(extensions, process -> process.run(args));
    }

    /** Runs a broker command that {@code RootCommand} has parsed, and exits the JVM. */
    static void runAndExit(List<CliExtension> extensions, BrokerStartStopArguments arguments) {
        becomeBroker(extensions, process -> process.runReportingErrors(() -> process.runBrokerCommand(arguments)));
    }

    private static void becomeBroker(List<CliExtension> extensions, ToIntFunction<BrokerProcess> command) {
        ProcessLocale.useEnglish();
        LoggingSetup.forBroker();
        NodeFactory nodes = reading -> BrokerNode.start(reading, extensions, BrokerProcess::halt);
        CommandOutputStream out = CommandOutputStream.standard();
        int status = command.applyAsInt(new BrokerProcess(System.getenv(), nodes, out, System.err));
        Runtime.getRuntime().exit(flushOutput(out, status, System.err));
    }

    /** Flushes the output, and returns the exit status, which is at least 1 if the flush failed. */
    static int flushOutput(CommandOutputStream out, int status, PrintStream err) {
        try {
            out.flushChecked();
            return status;
        } catch (CliFailure unwritten) {
            err.println("error: " + unwritten.code() + ": " + unwritten.getMessage());
            return Math.max(1, status);
        }
    }

    /**
     * Halts the JVM after a fatal error, such as a broken invariant, a failed disk or a refusal by the cluster. The
     * other brokers take over.
     */
    private static void halt(Throwable broken) {
        Runtime.getRuntime().halt(reportFatalError(broken, System.err));
    }

    /** Says why the process ends, and returns the exit status. */
    static int reportFatalError(Throwable broken, PrintStream err) {
        if (broken instanceof RegistrationRefusedException refused) {
            err.println("error: " + oneLine(refused.getMessage()));
            return 1;
        }
        if (broken instanceof OutdatedMetadataException outdated) {
            err.println("error: METADATA_OUTDATED: " + outdated.getMessage());
            return 1;
        }
        if (broken instanceof PortTakenException taken) {
            err.println("error: PORT_TAKEN: " + oneLine(taken.getMessage()));
            return 1;
        }
        if (broken instanceof LastDirectoryFailedException failed) {
            err.println("error: STORAGE_ERROR: " + oneLine(failed.getMessage()));
            return 1;
        }
        log().error("this broker is exiting", broken);
        err.println("error: " + StartupErrorFormatter.code(broken) + ": this broker is exiting: "
                + oneLine(StartupErrorFormatter.describe(broken)));
        return 3;
    }

    /** Runs one command and returns its exit status; a broker in the foreground returns only by the end of the JVM. */
    int run(List<String> args) {
        String command = args.isEmpty() ? "" : args.get(0);
        return runReportingErrors(() -> switch (command) {
            case "kafka-server-start.sh" -> startFromKafkaConfig(args.subList(1, args.size()));
            case "kafka-server-stop.sh" ->
                new KafkaServerStop(System.getProperty("lograft.home", ""), out, err).run(args.subList(1, args.size()));
            default -> runBrokerCommand(args);
        });
    }

    /** Work that returns an exit status. */
    private interface Work {
        int run() throws ConfigException, IOException, InterruptedException;
    }

    private int runReportingErrors(Work work) {
        try {
            return work.run();
        } catch (ConfigException e) {
            return refuse(e);
        } catch (CliFailure e) {
            return fail(e.code(), e.getMessage());
        } catch (IOException e) {
            return fail("STORAGE_ERROR", StartupErrorFormatter.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return fail("UNAVAILABLE", "interrupted");
        }
    }

    private int runBrokerCommand(List<String> args) throws ConfigException, IOException, InterruptedException {
        BrokerStartStopArguments arguments;
        try {
            arguments = BrokerStartStopArguments.parse(args);
        } catch (IllegalArgumentException e) {
            err.println("error: USAGE: " + e.getMessage());
            err.println("Try 'lograft broker start --help'.");
            return 2;
        }
        return runBrokerCommand(arguments);
    }

    private int runBrokerCommand(BrokerStartStopArguments arguments)
            throws ConfigException, IOException, InterruptedException {
        if (arguments.verb() == BrokerStartStopArguments.Verb.VERSION) {
            out.println("lograft " + BrokerNode.version());
            return 0;
        }
        BrokerConfigDnsWaiter.ConfigReader reader =
                () -> ConfigLoader.read(arguments.configFile(), environment, arguments.sets());
        if (arguments.verb() == BrokerStartStopArguments.Verb.STOP) {
            BrokerConfig config = reader.read().config();
            return stop(arguments, config, new BrokerDirectoryLayout(config));
        }
        return start(arguments, BrokerConfigDnsWaiter.of(err).await(reader), Return.ONCE_READY);
    }

    /**
     * Starts a broker from Kafka's {@code server.properties}. A background process receives the settings as arguments.
     */
    private int startFromKafkaConfig(List<String> args) throws ConfigException, IOException, InterruptedException {
        KafkaServerArguments kafka;
        try {
            kafka = KafkaServerArguments.parse(args);
        } catch (IllegalArgumentException e) {
            err.println("error: USAGE: " + e.getMessage());
            return 1;
        }

        LoadedBrokerConfig reading = BrokerConfigDnsWaiter.of(err).await(() -> read(kafka));
        Map<String, String> read = new TreeMap<>(reading.changes());
        // The background process does not see the PLAINTEXT listener, so it gets the security mode that this process
        // derived and checks.
        read.putIfAbsent(
                SecuritySettingTable.SECURITY_MODE.key(),
                reading.config().security().mode().word());
        List<String> sets = read.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
        return start(
                new BrokerStartStopArguments(
                        BrokerStartStopArguments.Verb.START, Optional.empty(), sets, kafka.isDaemon(), false),
                reading,
                Return.ONCE_OTHERS_ARE_NEEDED);
    }

    private LoadedBrokerConfig read(KafkaServerArguments kafka) throws ConfigException {
        KafkaServerProperties file =
                KafkaServerProperties.read(kafka.file(), kafka.overrides(), LocalMachineProbe.real());
        LoadedBrokerConfig reading = ConfigLoader.read(file, environment);
        if (environment.containsKey(HOME_VARIABLE)) {
            new FormerDataDirectoryGuard(
                            Path.of(environment.get(HOME_VARIABLE)), Path.of("").toAbsolutePath())
                    .check(
                            file.settings().getOrDefault(StorageConfig.DIRECTORIES_KEY, ""),
                            reading.config().storage().directories());
        }
        return reading;
    }

    private int start(BrokerStartStopArguments arguments, LoadedBrokerConfig reading, Return when)
            throws ConfigException, IOException, InterruptedException {
        KafkaOptsVariable.applyToBroker(environment);
        BrokerConfig config = reading.config();
        BrokerDirectoryLayout directories = new BrokerDirectoryLayout(config);
        InsecureListenerGuard listeners = new InsecureListenerGuard(config);
        new OldClusterGuard(config).check();
        directories.prepare();
        listeners.check();
        Optional<ProcessHandle> other = directories.runningProcess();
        if (other.isPresent()) {
            return fail(
                    "ALREADY_RUNNING",
                    "process " + other.get().pid() + " is a broker with log.dirs="
                            + config.storage().directories().get(0));
        }
        Optional<String> firstStart = directories.noteOnFirstStart();
        if (arguments.isDaemon()) {
            notes(reading).forEach(note -> err.println("note: " + note));
            int status = new BrokerDaemonStarter(config, directories.outputFile(), when, out, err).run(arguments);
            firstStart.filter(note -> status == 0).ifPresent(note -> err.println("note: " + note));
            return status;
        }
        LoggingSettingsApplier.OF_PROCESS.use(
                config.operations().loggingLevel(), config.operations().loggingFormat());
        logStartup(reading);
        firstStart.ifPresent(log()::info);
        directories.restrictModes();
        listeners.writeMarkersAndLog();
        return startInProcess(reading, directories);
    }

    /** Logs the facts that an operator looks for first. */
    private void logStartup(LoadedBrokerConfig reading) {
        BrokerConfig config = reading.config();
        String changes = reading.changes().entrySet().stream()
                .map(change -> change.getKey() + "=" + change.getValue())
                .collect(Collectors.joining(", "));
        Logger log = log();
        log.info(
                "lograft {} starts as broker {}; settings that differ from their defaults: {}",
                BrokerNode.version(),
                config.brokerId(),
                changes.isEmpty() ? "none" : changes);
        log.info(
                "{}",
                ThreadPoolSizing.ofThisProcess(config.network().threadsPerPool())
                        .describe());
        log.info("{}", NetworkTransport.describeThisMachine());
        notes(reading).forEach(log::warn);
    }

    private Stream<String> notes(LoadedBrokerConfig reading) {
        return Stream.concat(reading.notes().stream(), KafkaOptsVariable.notesOfBroker(environment).stream());
    }

    /**
     * Returns the logger. It is not a field, because {@link #becomeBroker} configures logging after this class is initialized.
     */
    private static Logger log() {
        return LoggerFactory.getLogger(MAIN_CLASS);
    }

    private int startInProcess(LoadedBrokerConfig reading, BrokerDirectoryLayout directories)
            throws IOException, InterruptedException {
        // Any client may use any codec. A codec that failed only on first use would crash the partition's leaders one
        // by one.
        Optional<String> unusable = Arrays.stream(Compression.values())
                .flatMap(codec -> codec.whyUnusable().stream())
                .findFirst();
        if (unusable.isPresent()) {
            return cannotStart(reading.config(), unusable.get());
        }
        AutoCloseable node;
        try {
            node = nodes.start(reading);
        } catch (ConfigException e) {
            return refuse(e);
        } catch (PortTakenException e) {
            return fail("PORT_TAKEN", e.getMessage());
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) { // The top frame: whatever kept the broker from starting ends the process in one line.
            return cannotStart(reading.config(), StartupErrorFormatter.describe(e));
        }
        directories.markRunning();
        StdoutFileRotator.startIfInBackground();
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopInProcess(node, directories, stopped), "shutdown"));
        stopped.await();
        return 0;
    }

    private void stopInProcess(AutoCloseable node, BrokerDirectoryLayout directories, CountDownLatch stopped) {
        try {
            node.close();
            directories.unmark();
        } catch (Exception e) { // The top frame of the hook: nobody else is left to hear of it.
            err.println("error: UNAVAILABLE: the shutdown was not clean: " + StartupErrorFormatter.describe(e));
        }
        stopped.countDown();
    }

    private int stop(BrokerStartStopArguments arguments, BrokerConfig config, BrokerDirectoryLayout directories)
            throws IOException, InterruptedException {
        Optional<ProcessHandle> found = directories.runningProcess();
        if (found.isEmpty()) {
            return fail(
                    "UNAVAILABLE",
                    "no broker runs with log.dirs="
                            + config.storage().directories().get(0));
        }
        ProcessHandle process = found.get();
        process.destroy();
        boolean hasEnded;
        try (var _ =
                WaitNotice.of(err, "waiting for broker " + config.brokerId().value() + " to stop")) {
            hasEnded = new Deadline(STOP_MAX).until(() -> OsProcessState.of(process) == OsProcessState.ENDED, POLL_MS);
        }
        if (!hasEnded) {
            return fail(
                    "REQUEST_TIMED_OUT",
                    "process " + process.pid() + " still runs after " + STOP_MAX.toSeconds()
                            + " s; it is still shutting down");
        }

        int brokerId = config.brokerId().value();
        record Stopped(int brokerId, long pid, boolean stopped) {}
        out.println(
                arguments.isJson()
                        ? Json.write(new Stopped(brokerId, process.pid(), true))
                        : "broker " + brokerId + " has stopped (process " + process.pid() + ")");
        return 0;
    }

    private int cannotStart(BrokerConfig config, String why) {
        return fail("UNAVAILABLE", "broker " + config.brokerId() + " cannot start: " + why);
    }

    /** Reports an invalid configuration, with one line for each error. */
    private int refuse(ConfigException refused) {
        err.println("error: INVALID_CONFIG: " + refused.getMessage());
        return 1;
    }

    private int fail(String code, String message) {
        err.println("error: " + code + ": " + oneLine(message));
        return 1;
    }

    private static String oneLine(String message) {
        return message.replaceAll("\\s*\\R\\s*", " ");
    }
}
