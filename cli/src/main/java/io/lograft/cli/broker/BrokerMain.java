package io.lograft.cli.broker;

import io.lograft.broker.app.BrokerNode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.ConfigReading;
import io.lograft.broker.app.config.KafkaServerFile;
import io.lograft.broker.app.config.OwnMachine;
import io.lograft.broker.app.disk.DirectoryLayout;
import io.lograft.broker.app.disk.StartFailure;
import io.lograft.broker.app.listeners.OpenListeners;
import io.lograft.broker.app.listeners.PortTakenException;
import io.lograft.broker.app.logging.LoggingSettings;
import io.lograft.broker.app.logging.LoggingSetup;
import io.lograft.broker.app.logging.OutputRotation;
import io.lograft.broker.app.member.BrokerRefusedException;
import io.lograft.broker.app.process.ProcessState;
import io.lograft.broker.app.process.Resources;
import io.lograft.broker.host.LastDirectoryException;
import io.lograft.broker.report.Json;
import io.lograft.cli.CliFailure;
import io.lograft.cli.KafkaOptions;
import io.lograft.cli.Patience;
import io.lograft.cli.ProcessLocale;
import io.lograft.cli.ResultStream;
import io.lograft.cli.broker.BackgroundStart.Return;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.record.Compression;
import java.io.IOException;
import java.io.PrintStream;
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
 * The main class of a broker process. {@code start} runs a broker until SIGTERM shuts it down cleanly. {@code stop}
 * signals the broker that was started with the same configuration.
 *
 * <p>The exit status is 0 for success, 1 for failure and 2 for a usage error. A failure prints one line on standard
 * error.
 */
public final class BrokerMain {
    private static final Duration STOP_MAX = Duration.ofSeconds(60);
    private static final long POLL_MS = 20;

    /** Starts a broker, which runs until it is closed. */
    interface NodeFactory {
        /** Returns once the broker has started. It reports readiness separately, on its HTTP port. */
        AutoCloseable start(ConfigReading reading) throws Exception;
    }

    private final Map<String, String> environment;
    private final NodeFactory nodes;
    private final PrintStream out;
    private final PrintStream err;

    BrokerMain(Map<String, String> environment, NodeFactory nodes, PrintStream out, PrintStream err) {
        this.environment = environment;
        this.nodes = nodes;
        this.out = out;
        this.err = err;
    }

    public static void main(String[] args) {
        becomeBroker(main -> main.run(Arrays.asList(args)));
    }

    /** Runs a broker command that {@code Main} has parsed, and exits the JVM. */
    static void takeOver(BrokerArguments arguments) {
        becomeBroker(main -> main.reporting(() -> main.runOwn(arguments)));
    }

    private static void becomeBroker(ToIntFunction<BrokerMain> command) {
        ProcessLocale.useEnglish();
        LoggingSetup.forBroker();
        NodeFactory nodes = reading -> BrokerNode.start(reading, BrokerMain::die);
        ResultStream out = ResultStream.standard();
        int status = command.applyAsInt(new BrokerMain(System.getenv(), nodes, out, System.err));
        Runtime.getRuntime().exit(delivered(out, status, System.err));
    }

    /** Flushes the output, and returns the exit status, which is at least 1 if the flush failed. */
    static int delivered(ResultStream out, int status, PrintStream err) {
        try {
            out.deliver();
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
    private static void die(Throwable broken) {
        Runtime.getRuntime().halt(lastWords(broken, System.err));
    }

    /** Says why the process ends, and returns the exit status. */
    static int lastWords(Throwable broken, PrintStream err) {
        if (broken instanceof BrokerRefusedException refused) {
            err.println("error: " + oneLine(refused.getMessage()));
            return 1;
        }
        if (broken instanceof PortTakenException taken) {
            err.println("error: PORT_TAKEN: " + oneLine(taken.getMessage()));
            return 1;
        }
        if (broken instanceof LastDirectoryException failed) {
            err.println("error: STORAGE_ERROR: " + oneLine(failed.getMessage()));
            return 1;
        }
        log().error("this broker is exiting", broken);
        err.println("error: " + StartFailure.code(broken) + ": this broker is exiting: "
                + oneLine(StartFailure.describe(broken)));
        return 3;
    }

    /** Runs one command and returns its exit status; a broker in the foreground returns only by the end of the JVM. */
    int run(List<String> args) {
        String command = args.isEmpty() ? "" : args.get(0);
        return reporting(() -> switch (command) {
            case "kafka-server-start.sh" -> startKafkas(args.subList(1, args.size()));
            case "kafka-server-stop.sh" ->
                new KafkaServerStop(System.getProperty("lograft.home", ""), out, err).run(args.subList(1, args.size()));
            default -> runOwn(args);
        });
    }

    /** Work that returns an exit status. */
    private interface Work {
        int run() throws ConfigException, IOException, InterruptedException;
    }

    private int reporting(Work work) {
        try {
            return work.run();
        } catch (ConfigException e) {
            return refuse(e);
        } catch (CliFailure e) {
            return fail(e.code(), e.getMessage());
        } catch (IOException e) {
            return fail("STORAGE_ERROR", StartFailure.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return fail("UNAVAILABLE", "interrupted");
        }
    }

    private int runOwn(List<String> args) throws ConfigException, IOException, InterruptedException {
        BrokerArguments arguments;
        try {
            arguments = BrokerArguments.parse(args);
        } catch (IllegalArgumentException e) {
            err.println("error: USAGE: " + e.getMessage());
            err.println("Try 'lograft broker start --help'.");
            return 2;
        }
        return runOwn(arguments);
    }

    private int runOwn(BrokerArguments arguments) throws ConfigException, IOException, InterruptedException {
        if (arguments.verb() == BrokerArguments.Verb.VERSION) {
            out.println("lograft " + BrokerNode.version());
            return 0;
        }
        ConfigReading reading = ConfigLoader.read(arguments.configFile(), environment, arguments.sets());
        return arguments.verb() == BrokerArguments.Verb.STOP
                ? stop(arguments, reading.config(), new DirectoryLayout(reading.config()))
                : start(arguments, reading, Return.ONCE_READY);
    }

    /**
     * Starts a broker from Kafka's {@code server.properties}. A background process receives the settings as arguments.
     */
    private int startKafkas(List<String> args) throws ConfigException, IOException, InterruptedException {
        KafkaServerArguments kafka;
        try {
            kafka = KafkaServerArguments.parse(args);
        } catch (IllegalArgumentException e) {
            err.println("error: USAGE: " + e.getMessage());
            return 1;
        }

        KafkaServerFile file = KafkaServerFile.read(kafka.file(), kafka.overrides(), OwnMachine.real());
        ConfigReading reading = ConfigLoader.read(file, environment);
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
                new BrokerArguments(BrokerArguments.Verb.START, Optional.empty(), sets, kafka.isDaemon(), false),
                reading,
                Return.ONCE_OTHERS_ARE_NEEDED);
    }

    private int start(BrokerArguments arguments, ConfigReading reading, Return when)
            throws ConfigException, IOException, InterruptedException {
        KafkaOptions.applyToBroker(environment);
        BrokerConfig config = reading.config();
        DirectoryLayout directories = new DirectoryLayout(config);
        OpenListeners listeners = new OpenListeners(config);
        directories.prepare();
        listeners.check();
        Optional<ProcessHandle> other = directories.runningProcess();
        if (other.isPresent()) {
            return fail(
                    "ALREADY_RUNNING",
                    "process " + other.get().pid() + " is a broker with log.dirs="
                            + config.storage().directories().get(0));
        }
        if (arguments.isDaemon()) {
            notes(reading).forEach(note -> err.println("note: " + note));
            return new BackgroundStart(config, directories.outputFile(), when, out, err).run(arguments);
        }
        LoggingSettings.OF_PROCESS.use(
                config.operations().loggingLevel(), config.operations().loggingFormat());
        tell(reading);
        listeners.markAndTell();
        return startHere(reading, directories);
    }

    /** Logs the facts that an operator looks for first. */
    private void tell(ConfigReading reading) {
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
                "{}", Resources.ofThisProcess(config.network().threadsPerPool()).describe());
        notes(reading).forEach(log::warn);
    }

    private Stream<String> notes(ConfigReading reading) {
        return Stream.concat(reading.notes().stream(), KafkaOptions.notesOfBroker(environment).stream());
    }

    /**
     * Returns the logger. It is not a field, because {@link #main} configures logging after this class is initialized.
     */
    private static Logger log() {
        return LoggerFactory.getLogger(BrokerMain.class);
    }

    private int startHere(ConfigReading reading, DirectoryLayout directories) throws IOException, InterruptedException {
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
            return cannotStart(reading.config(), StartFailure.describe(e));
        }
        directories.markRunning();
        OutputRotation.startIfInBackground();
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopHere(node, directories, stopped), "shutdown"));
        stopped.await();
        return 0;
    }

    private void stopHere(AutoCloseable node, DirectoryLayout directories, CountDownLatch stopped) {
        try {
            node.close();
            directories.unmark();
        } catch (Exception e) { // The top frame of the hook: nobody else is left to hear of it.
            err.println("error: UNAVAILABLE: the shutdown was not clean: " + StartFailure.describe(e));
        }
        stopped.countDown();
    }

    private int stop(BrokerArguments arguments, BrokerConfig config, DirectoryLayout directories)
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
        if (!new Patience(STOP_MAX).until(() -> ProcessState.of(process) == ProcessState.ENDED, POLL_MS)) {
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
