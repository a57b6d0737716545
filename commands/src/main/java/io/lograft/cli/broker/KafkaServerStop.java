package io.lograft.cli.broker;

import io.lograft.broker.app.process.OsProcessState;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.local.LocalProcessKiller;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/**
 * {@code kafka-server-stop.sh}: stops all brokers that this installation's {@code kafka-server-start.sh} has started.
 * It finds them by a marker that {@code bin/lograft} adds to their command line.
 */
final class KafkaServerStop {
    private static final Duration STOP_MAX = Duration.ofSeconds(60);
    private static final long POLL_MS = 20;

    private final String mark;
    private final PrintStream out;
    private final PrintStream err;

    /**
     * Creates the command.
     *
     * @param home directory of the installation
     */
    KafkaServerStop(String home, PrintStream out, PrintStream err) {
        this.mark = "-Dlograft.kafka.server=" + home + " ";
        this.out = out;
        this.err = err;
    }

    /** Stops the brokers, waits for them to exit, and returns the exit status. */
    int run(List<String> arguments) throws InterruptedException {
        if (!arguments.isEmpty()) {
            err.println(
                    "error: USAGE: kafka-server-stop.sh stops all brokers that kafka-server-start.sh has started, and takes"
                            + " no " + arguments.get(0) + "; \"lograft broker stop --set log.dirs=DIR\" stops one");
            return 1;
        }
        List<ProcessHandle> brokers = ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(mark))
                .toList();
        if (brokers.isEmpty()) {
            out.println("No kafka server to stop");
            return 1;
        }
        try {
            brokers.forEach(LocalProcessKiller::terminate);
        } catch (CliFailure foreign) {
            err.println("error: " + foreign.code() + ": " + foreign.getMessage());
            return 1;
        }
        Deadline deadline = new Deadline(STOP_MAX);
        for (ProcessHandle broker : brokers) {
            if (!deadline.until(() -> OsProcessState.of(broker) == OsProcessState.ENDED, POLL_MS)) {
                err.println("error: REQUEST_TIMED_OUT: process " + broker.pid() + " still runs after "
                        + STOP_MAX.toSeconds() + " s; it is still shutting down");
                return 1;
            }
        }
        return 0;
    }
}
