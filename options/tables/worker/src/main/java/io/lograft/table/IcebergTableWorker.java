package io.lograft.table;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.table.IcebergExportParameters;
import io.lograft.cli.table.IcebergTableStatus;
import io.lograft.client.Lograft;
import io.lograft.table.commit.TableCommitCore;
import io.lograft.table.lake.IcebergThreadPool;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main loop of {@code lograft table run}, which writes topics to Iceberg tables. The workers divide the topics
 * through a consumer group. This worker runs a task for each topic assigned to it, and publishes each task's status.
 * Owned by: the command's thread.
 */
final class IcebergTableWorker {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergTableWorker.class);
    private static final Duration TURN = Duration.ofMillis(100);

    /** How long the last commits may take after a signal. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(25);

    private record Running(IcebergTableWriterTask task, Thread thread) {}

    private record Written(String topic, String table, long rows, long errorRows) {}

    private final TableWorkerContext setup;
    private final IcebergExportParameters job;
    private final TableWorkerGroupMember group;
    private final Map<String, Running> running = new TreeMap<>();
    private final Map<String, TableCommitCore> cores = new HashMap<>();
    private volatile boolean isSignalled;

    /**
     * The error that has ended a task's thread, such as a class that does not link. It ends the worker, which would
     * otherwise keep the table from the other workers, and never write it.
     */
    private volatile Optional<CliFailure> crash = Optional.empty();

    private IcebergTableWorker(TableWorkerContext setup, TableWorkerGroupMember group) {
        this.setup = setup;
        this.job = setup.job();
        this.group = group;
    }

    static CliCommandResult run(IcebergExportParameters job, CliContext context)
            throws IOException, InterruptedException {
        IcebergThreadPool.initialize();
        try (Lograft cluster = context.connect();
                TableWorkerContext setup = TableWorkerContext.of(job, context, cluster);
                TableWorkerGroupMember group = new TableWorkerGroupMember(cluster, job, setup.firstTopics());
                TableBackfillProgress progress = new TableBackfillProgress(context.err(), System::nanoTime)) {
            IcebergTableWorker worker = new IcebergTableWorker(setup, group);
            context.gracefulExit().onSignal(() -> worker.isSignalled = true, STOP_WAIT, () -> {});
            return worker.work(progress, context.err());
        }
    }

    private CliCommandResult work(TableBackfillProgress progress, PrintStream err) {
        try {
            // A job must not depend on a member that may be dead, so it writes all its topics. The commit fences it.
            if (job.isUntilEnd()) {
                setup.memory().divideAmong(setup.firstTopics().size());
                setup.firstTopics().forEach(this::start);
            }
            while (!isOver() && !isFinishing()) {
                turn(progress);
            }
            try (var _ = WaitNotice.of(err, "waiting for the last commits, the maintenance and the tables' status")) {
                while (!isOver()) {
                    turn(progress);
                }
                progress.show(backlogs());
                publishLastReports();
            }
            throwIfFatal();
            return result();
        } finally {
            tasks().forEach(IcebergTableWriterTask::stop);
        }
    }

    private void turn(TableBackfillProgress progress) {
        Set<String> assigned = group.poll(TURN);
        throwIfFatal();
        if (isSignalled) {
            tasks().forEach(IcebergTableWriterTask::stop);
        } else if (!job.isUntilEnd()) {
            applyAssignment(assigned);
        }
        running.forEach((topic, one) -> {
            if (assigned.contains(topic)) {
                group.publish(topic, one.task().report());
            }
        });
        progress.show(backlogs());
    }

    private void throwIfFatal() {
        crash.or(setup.start()::fatalFailure).ifPresent(failure -> {
            throw failure;
        });
    }

    /** Returns true if nothing more is read, so that the backfill shows no further progress. */
    private boolean isFinishing() {
        return isSignalled || (job.isUntilEnd() && tasks().stream().allMatch(IcebergTableWriterTask::hasEndedReading));
    }

    private boolean isOver() {
        return (isSignalled || job.isUntilEnd())
                && running.values().stream().noneMatch(one -> one.thread().isAlive());
    }

    /** Starts and stops tasks to match the assignment. A task that has failed is kept, with its reason. */
    private void applyAssignment(Set<String> assigned) {
        running.forEach((topic, one) -> {
            if (!assigned.contains(topic)) {
                one.task().stop();
            }
        });
        running.values()
                .removeIf(one -> one.task().isStopping() && !one.thread().isAlive());
        // The core of an ended task only remembers whether one of the first topics has used up its adoption.
        cores.keySet()
                .removeIf(topic ->
                        !running.containsKey(topic) && !setup.firstTopics().contains(topic));
        setup.memory().divideAmong(assigned.size());
        assigned.stream().filter(topic -> !running.containsKey(topic)).forEach(this::start);
    }

    private void start(String topic) {
        // A topic that appears later could have the table name of another topic, and must not take that table over.
        TableCommitCore core = cores.computeIfAbsent(
                topic,
                first -> new TableCommitCore(
                        job.adoption().filter(way -> setup.firstTopics().contains(topic)), job.acceptsGaps()));
        IcebergTableWriterTask task = new IcebergTableWriterTask(setup, topic, core);
        Thread thread = Thread.ofPlatform()
                .daemon()
                .name("table " + topic)
                .uncaughtExceptionHandler((_, error) -> {
                    LOG.error("the task of topic {} has crashed", topic, error);
                    crash = Optional.of(new CliFailure("INTERNAL", topic + ": " + error));
                })
                .start(task);
        running.put(topic, new Running(task, thread));
    }

    /**
     * Publishes the final reports. That may need a rebalance, which waits for the session timeout of a killed worker.
     */
    private void publishLastReports() {
        Duration timeout = isSignalled ? Duration.ofSeconds(2) : TableWorkerGroupMember.SESSION.plusSeconds(5);
        long startNs = System.nanoTime();
        while (!running.entrySet().stream()
                .allMatch(
                        one -> group.publish(one.getKey(), one.getValue().task().report()))) {
            if (System.nanoTime() - startNs > timeout.toNanos()) {
                setup.warnings()
                        .accept("table status may be out of date, because group " + job.group()
                                + " has not taken the last offsets"
                                + group.failure()
                                        .map(failure -> ": " + failure.getMessage())
                                        .orElse(""));
                return;
            }
            group.poll(TURN);
        }
    }

    private CliCommandResult result() {
        List<Written> tables = running.entrySet().stream()
                .map(one -> {
                    IcebergTableStatus note = one.getValue().task().report().note();
                    return new Written(one.getKey(), note.table(), note.rows(), note.errorRows());
                })
                .toList();
        TextTable text = new TextTable("TOPIC", "ROWS", "ERRORS", "TABLE");
        tables.forEach(one -> text.row(one.topic(), one.rows(), one.errorRows(), one.table()));
        return CliCommandResult.of(tables, text).then(this::failUnlessDone);
    }

    private void failUnlessDone() {
        running.forEach((topic, one) -> {
            if (job.isUntilEnd() && !isSignalled && !one.task().isAtEnd()) {
                throw new CliFailure(
                        "TABLE_STOPPED",
                        topic + ": " + one.task().report().note().reason());
            }
        });
        List<String> differences = running.entrySet().stream()
                .filter(one ->
                        !one.getValue().task().report().note().difference().isEmpty())
                .map(one -> one.getKey() + ": "
                        + one.getValue().task().report().note().difference() + ". ")
                .toList();
        if (job.isUntilEnd() && !isSignalled && !differences.isEmpty()) {
            throw new CliFailure(
                    IcebergTableStatus.DIFFERS_ERROR, String.join("", differences) + IcebergTableStatus.CURE);
        }
    }

    private List<TableBackfillProgress.Backlog> backlogs() {
        return tasks().stream().map(IcebergTableWriterTask::backlog).toList();
    }

    private List<IcebergTableWriterTask> tasks() {
        return running.values().stream().map(Running::task).toList();
    }
}
