package io.lograft.table;

import io.lograft.cli.table.TableJob;
import io.lograft.cli.table.TableNote;
import io.lograft.cli.table.TableNote.State;
import io.lograft.client.LograftException;
import io.lograft.table.commit.CommitCore;
import io.lograft.table.commit.ReadMark;
import io.lograft.table.commit.TableCommit;
import io.lograft.table.commit.TablePosition;
import io.lograft.table.commit.TopicFacts;
import io.lograft.table.decode.ValueDecoding;
import io.lograft.table.lake.LakeCatalog;
import io.lograft.table.lake.LakeTable;
import io.lograft.table.lake.TableUpkeep;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.apache.iceberg.DataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one topic to its Iceberg table on a dedicated thread, in rounds of read, write and commit. Other threads may
 * only stop it, and read its volatile fields.
 */
final class TableTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(TableTask.class);
    private static final Duration POLL = Duration.ofMillis(100);

    /** How long to wait for a broker to report log truncation. It sends nothing if there is none. */
    private static final Duration VERDICT_WAIT = Duration.ofSeconds(3);

    private static final Duration PAUSE_MAX = Duration.ofSeconds(16);

    /** With {@code --until-end}, this many consecutive failures are fatal. The backoffs between them add up to 15 s. */
    private static final int FAILURES_MAX = 5;

    /** The first maintenance comes early, so that a worker that restarts often still performs it. */
    private static final Duration FIRST_UPKEEP = Duration.ofMinutes(5);

    private final TableSetup setup;
    private final TableJob job;
    private final String topic;
    private final CommitCore core;
    private final TopicSource source;
    private final ValueDecoding decoding;
    private final BackfillGoal goal = new BackfillGoal();
    private final CountDownLatch stop = new CountDownLatch(1);

    private volatile TableReport report;
    private volatile long backlog = -1;
    private volatile long backlogLeft;
    private volatile boolean isAtEnd;

    /** The positions at which the round began. Only the next round shows whether a commit has lasted. */
    private Map<Integer, ReadMark> proven;

    private long upkeepDueNs;
    private int failureCount;

    /** The last failure, which stays in the table's status until a round succeeds. */
    private String failure = "";

    private String upkeepFailure = "";

    /**
     * Creates the task of one topic.
     *
     * @param core outlives the task, which ends when the topic moves to another worker
     */
    TableTask(TableSetup setup, String topic, CommitCore core) {
        this.setup = setup;
        this.job = setup.job();
        this.topic = topic;
        this.core = core;
        source = new TopicSource(setup.cluster(), topic, setup.memory().prefetchBytes());
        decoding = new ValueDecoding(setup.registry(), topic, job.subject());
        report = new TableReport(TableNote.unread(job.destination().nameOf(topic)), Map.of());
        upkeepDueNs = System.nanoTime()
                + Math.min(FIRST_UPKEEP.toNanos(), job.upkeepInterval().toNanos());
    }

    TableReport report() {
        return report;
    }

    /** The offsets that the table lacked at first. */
    long backlog() {
        return Math.max(0, backlog);
    }

    long backlogLeft() {
        return backlogLeft;
    }

    /** True once the table has had all records that were committed when the task began. */
    boolean isAtEnd() {
        return isAtEnd;
    }

    /** The task commits what it has read, and ends. */
    void stop() {
        stop.countDown();
    }

    boolean isStopping() {
        return stop.getCount() == 0;
    }

    @Override
    public void run() {
        try (LakeCatalog catalog = setup.catalogOf(topic);
                source) {
            while (!isStopping() && !(job.isUntilEnd() && isAtEnd)) {
                tryRound(catalog);
            }
        } catch (IOException | RuntimeException | InterruptedException | LinkageError | StackOverflowError fatal) {
            tell(State.STOPPED, FailureText.of(fatal));
        }
    }

    private void tryRound(LakeCatalog catalog) throws InterruptedException {
        try {
            round(catalog);
        } catch (IOException | RuntimeException failed) {
            LOG.debug("a round of topic {} has failed", topic, failed);
            pause(State.WAITING, FailureText.of(failed));
        }
    }

    private void round(LakeCatalog catalog) throws IOException, InterruptedException {
        TopicFacts facts = source.describe();
        LakeTable table = catalog.load(facts.origin());
        show(table, facts);
        goal.see(facts);
        switch (core.begin(table.position(), facts)) {
            case CommitCore.Stop stopped -> pause(State.STOPPED, stopped.reason());
            case CommitCore.Wait waiting -> pause(State.WAITING, waiting.reason());
            case CommitCore.ReadFrom start -> {
                source.startAt(facts.origin(), start.marks());
                proven = new HashMap<>(start.marks());
                transfer(table, facts);
                keepInOrder(catalog, facts);
            }
        }
    }

    private void transfer(LakeTable table, TopicFacts facts) throws IOException, InterruptedException {
        HeldRound round = new HeldRound();
        boolean hasCaughtUp;
        Optional<LograftException> readError = Optional.empty();
        try {
            try {
                hasCaughtUp = read(round, facts);
            } catch (LograftException failed) {
                // The records so far are good, and may be the last of a topic that was deleted.
                readError = Optional.of(failed);
                hasCaughtUp = false;
            }
            core.reached(source.marks());
            Optional<TableCommit> commit =
                    core.end(round.sizeBytes() == 0 ? Optional.of(facts.origin()) : source.origin());
            if (commit.isPresent()) {
                commit(table, commit.get(), round);
                show(table, facts);
            }
        } finally {
            setup.memory().hold(-round.sizeBytes());
        }
        if (readError.isPresent()) {
            throw readError.get();
        }
        failure = "";
        failureCount = 0;
        tellObstacle(facts);
        isAtEnd |= hasCaughtUp && goal.left(proven) == 0;
    }

    /** Returns true if the backlog has been read. */
    private boolean read(HeldRound round, TopicFacts facts) {
        long startNs = System.nanoTime();
        if (backlog < 0) {
            backlog = goal.left(source.marks());
        }
        for (long checkedNs = startNs; ; ) {
            long nowNs = System.nanoTime();
            if (!isAtEnd && hasCaughtUp(facts, nowNs - startNs)) {
                return true;
            }
            boolean isDue = nowNs - startNs >= job.commitInterval().toNanos() && (isAtEnd || backlogLeft > 0);
            if (isDue || isStopping() || setup.memory().isFull(round.sizeBytes()) || round.hasTooManyDays()) {
                return false;
            }
            if (nowNs - checkedNs >= Duration.ofSeconds(1).toNanos()) {
                checkedNs = nowNs;
                tellObstacle(facts);
            }
            poll(round);
        }
    }

    private boolean hasCaughtUp(TopicFacts facts, long readingNs) {
        Map<Integer, ReadMark> marks = source.marks();
        // A partition without a leader has an unknown end.
        backlogLeft = goal.left(marks) + facts.offlinePartition().stream().count();
        return backlogLeft == 0 && (!goal.isInDoubt(marks) || readingNs >= VERDICT_WAIT.toNanos());
    }

    private void poll(HeldRound round) {
        long bytesBefore = round.sizeBytes();
        try {
            source.poll(POLL).forEach(record -> round.add(HeldRound.Entry.of(record)));
        } catch (LograftException failed) {
            TopicSource.Divergence divergence =
                    TopicSource.Divergence.in(failed).orElseThrow(() -> failed);
            core.reached(source.marks());
            ReadMark again = core.diverged(divergence.partition(), divergence.offset());
            source.seek(divergence.partition(), again);
            proven.merge(
                    divergence.partition(), again, BinaryOperator.minBy(Comparator.comparingLong(ReadMark::offset)));
        } finally {
            setup.memory().hold(round.sizeBytes() - bytesBefore);
        }
    }

    private void commit(LakeTable table, TableCommit commit, HeldRound round) throws IOException, InterruptedException {
        setup.memory().writers().acquire();
        RoundWriter writer;
        List<DataFile> files;
        try {
            writer = new RoundWriter(table, decoding, Instant.now());
            files = writer.write(round);
        } finally {
            setup.memory().writers().release();
        }
        if (table.append(commit.plusErrorRows(writer.errorRows()), files, Instant.now())) {
            commit.notes().forEach(note -> setup.warnings().accept(topic + ": " + note));
        } else if (table.reloadedPosition().equals(commit.from())) {
            throw new IOException("the commit was refused, although no other worker has written the table");
        }
    }

    private void keepInOrder(LakeCatalog catalog, TopicFacts facts) throws InterruptedException {
        boolean isDue = System.nanoTime() - upkeepDueNs >= 0 || (job.isUntilEnd() && isAtEnd);
        if (!isDue || job.upkeepInterval().isZero() || isStopping()) {
            return;
        }
        setup.memory().writers().acquire();
        try {
            TableUpkeep.run(catalog.load(facts.origin()), InstantSource.system());
            upkeepFailure = "";
        } catch (IOException | RuntimeException failed) {
            upkeepFailure = "the upkeep has failed, and will be tried again: " + FailureText.of(failed);
        } finally {
            setup.memory().writers().release();
        }
        upkeepDueNs = System.nanoTime() + job.upkeepInterval().toNanos();
        tellObstacle(facts);
    }

    private void pause(State state, String reason) throws InterruptedException {
        source.close();
        failure = state == State.WAITING ? reason : "";
        failureCount++;
        if (job.isUntilEnd() && (state == State.STOPPED || failureCount == FAILURES_MAX)) {
            tell(State.STOPPED, reason);
            stop();
            return;
        }
        tell(state, reason);
        long pauseMs = Math.min(PAUSE_MAX.toMillis(), 500L << Math.min(failureCount, 10));
        var unused = stop.await(pauseMs, TimeUnit.MILLISECONDS);
    }

    /** Reports why the round is blocked, or else that the table is running. */
    private void tellObstacle(TopicFacts facts) {
        Optional.of(failure)
                .filter(reason -> !reason.isEmpty())
                .or(source::readFailure)
                .or(() -> facts.offlinePartition().stream()
                        .mapToObj(partition -> "partition " + partition + " has no leader")
                        .findFirst())
                .ifPresentOrElse(reason -> tell(State.WAITING, reason), () -> tell(State.RUNNING, upkeepFailure));
    }

    private void tell(State state, String reason) {
        boolean isFinal = state == State.STOPPED && job.isUntilEnd();
        if (!reason.isEmpty() && !reason.equals(report.note().reason()) && !isFinal) {
            setup.warnings().accept(topic + ": " + reason);
        }
        report = report.in(state, reason);
    }

    private void show(LakeTable table, TopicFacts facts) {
        TablePosition position = table.position();
        TableNote last = report.note();
        report = new TableReport(
                new TableNote(
                        last.table(),
                        last.state(),
                        last.reason(),
                        table.rowCount(),
                        position.errorRows(),
                        table.lastCommit()),
                position.origin().equals(facts.origin()) ? position.marks() : Map.of());
    }
}
