package io.lograft.cli.storage;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.Deadline;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.storage.LogDirectories;
import io.lograft.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code partition move-dir}: moves a replica to another log directory of its broker, and waits for the move. */
@Command(
        name = "move-dir",
        description = "Move a replica to another log directory of its broker, and wait until it is there.",
        footer = {"", "Example:", "  lograft partition move-dir orders:3 --broker 1 --to /disk2/log"})
final class MoveReplicaLogDirCommand implements Callable<Integer> {
    private static final long POLL_MS = 300;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

    @Parameters(paramLabel = "TOPIC", index = "0", description = "Name of the topic.")
    private String topic;

    @Parameters(paramLabel = "PARTITION", index = "1", description = "Number of the partition.")
    private int partition;

    @Option(names = "--broker", paramLabel = "ID", required = true, description = "Broker that has the replica.")
    private int broker;

    @Option(
            names = "--to",
            paramLabel = "DIR",
            required = true,
            description = "Path or id of the log directory, as broker log-dirs shows it.")
    private String directory;

    @Option(names = "--no-wait", description = "Return once the move has begun; broker log-dirs shows the progress.")
    private boolean isNotWaiting;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        CliContext context = CliContext.of(spec);
        try (Lograft cluster = context.connect()) {
            cluster.admin().moveReplica(CliContext.partition(topic, partition), broker, directory);
            if (isNotWaiting) {
                printStarted(context);
                return 0;
            }
            LogDirectories.Move move = await(context, cluster);
            if (move.state().equals("failed")) {
                throw new LograftException(ErrorCode.STORAGE_ERROR, move.failure());
            }
            context.print(CliCommandResult.of(move, topic + "-" + partition + " is in " + move.to() + " now"));
            return 0;
        }
    }

    private void printStarted(CliContext context) {
        record Started(String topic, int partition, int brokerId, String to, String state) {}
        context.print(CliCommandResult.of(
                new Started(topic, partition, broker, directory, "waiting"),
                topic + "-" + partition + " is on its way to " + directory));
    }

    private LogDirectories.Move await(CliContext context, Lograft cluster) throws InterruptedException {
        Deadline deadline = Deadline.unlimited();
        Deadline silence = new Deadline(REPORT_INTERVAL);
        while (true) {
            LogDirectories directories =
                    Deadline.retryThroughOutage(() -> cluster.admin().describeLogDirectories(broker));
            List<LogDirectories.Move> own = directories.moves().stream()
                    .filter(move -> move.topic().equals(topic) && move.partition() == partition)
                    .toList();
            if (own.isEmpty()) {
                throw new LograftException(
                        ErrorCode.OUTCOME_UNKNOWN, "broker " + broker + " was restarted, which abandoned the move");
            }
            LogDirectories.Move last = own.get(own.size() - 1);
            if (last.state().equals("done") || last.state().equals("failed")) {
                return last;
            }
            if (silence.isExpired()) {
                silence.reset();
                context.err().println(last.state() + ", " + last.copiedBytes() + " of " + last.totalBytes() + " bytes");
            }
            deadline.sleep(POLL_MS);
        }
    }
}
