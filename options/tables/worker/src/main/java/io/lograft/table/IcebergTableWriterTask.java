package io.lograft.table;

import io.lograft.cli.table.IcebergExportParameters;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.cli.table.IcebergTableStatus;
import io.lograft.cli.table.IcebergTableStatus.State;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableCommitCore;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicId;
import io.lograft.table.commit.TableSourceTopicState;
import io.lograft.table.commit.UpsertTableState;
import io.lograft.table.decode.DecodingOutcome;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableCatalog;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.upsert.InvalidRecordException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one topic to its Iceberg table on a dedicated thread, in rounds of read, write and commit. Other threads may
 * only stop it, and read its volatile fields.
 *
 * <p>The table's metadata are in memory only at the start of a round, for its commit, and for maintenance. So the heap
 * does not depend on the number and the age of a worker's tables.
 */
final class IcebergTableWriterTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(IcebergTableWriterTask.class);
    private static final Duration POLL = Duration.ofMillis(100);

    /** How long to wait for a broker to report log truncation. It sends nothing if there is none. */
    private static final Duration TRUNCATION_WAIT = Duration.ofSeconds(3);

    private static final Duration BACKOFF_MAX = Duration.ofSeconds(16);

    /** With {@code --until-end}, this many consecutive failures are fatal. The backoffs between them add up to 15 s. */
    private static final int FAILURES_MAX = 5;

    /** How long a table may read while others wait for their turns. */
    private static final Duration TURN_MAX = Duration.ofSeconds(5);

    private final TableWorkerContext setup;
    private final IcebergExportParameters job;
    private final String topic;
    private final TableCommitCore core;
    private final TableSourceTopicReader source;
    private final TableRecordDecoder decoding;
    private final IcebergTableLayout layout;
    private final IcebergTableUpkeep upkeep;
    private final TableBackfillTarget goal = new TableBackfillTarget();
    private final CountDownLatch stop = new CountDownLatch(1);

    private volatile IcebergTableTaskReport report;
    private volatile long backlog = -1;
    private volatile long backlogLeft;
    private volatile boolean isAtEnd;

    /** The positions at which the round began. Only the next round shows whether a commit has lasted. */
    private Map<Integer, TableSourceOffset> proven;

    /** The size of the table's metadata when it was last loaded. */
    private long metadataBytes = TableMetadataBudget.UNKNOWN_BYTES;

    /** Lowered while the records are scattered over too many partitions for one commit. */
    private long roundRecordsMax;

    private int failureCount;

    /** Those of the consecutive failures that came before the worker had started. */
    private int startFailureCount;

    /** The last failure, which stays in the table's status until a round succeeds. */
    private String failure = "";

    private State stateOfFailure = State.WAITING;

    /** The option {@code --unconfirmed}, until it has been carried out. */
    private Optional<IcebergExportParameters.UnconfirmedRows> decision;

    private Optional<String> missingPartitionColumn = Optional.empty();

    /**
     * Creates the task of one topic.
     *
     * @param core outlives the task, which ends when the topic moves to another worker
     */
    IcebergTableWriterTask(TableWorkerContext setup, String topic, TableCommitCore core) {
        this.setup = setup;
        this.job = setup.job();
        this.topic = topic;
        this.core = core;
        decision = job.unconfirmedRows();
        roundRecordsMax = recordsLimit();
        source = new TableSourceTopicReader(setup.cluster(), topic, setup.memory());
        layout = new IcebergTableLayout(job.partitioning(), job.tableProperties());
        decoding = new TableRecordDecoder(setup.registry(), topic, job.subjectOf(topic), job.decoding());
        report = IcebergTableTaskReport.unread(job.destination().nameOf(job.tableOf(topic)));
        upkeep = new IcebergTableUpkeep(setup, topic, source, decoding, layout, this::isStopping);
    }

    private int recordsLimit() {
        return job.kind() == IcebergTableKind.UPSERT ? IcebergUpsertWriter.RECORDS_MAX : Integer.MAX_VALUE;
    }

    IcebergTableTaskReport report() {
        return report;
    }

    TableBackfillProgress.Backlog backlog() {
        return new TableBackfillProgress.Backlog(Math.max(0, backlog), backlogLeft, isAtEnd);
    }

    /** Returns true if the backlog has been read, or the task is ending without it. */
    boolean hasEndedReading() {
        return isStopping() || (backlog >= 0 && backlogLeft == 0);
    }

    /** Returns true once the table has received all records that were committed when this task began. */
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
        try (IcebergTableCatalog catalog = setup.catalogOf(topic);
                source) {
            while (!isStopping() && !(job.isUntilEnd() && isAtEnd)) {
                tryRound(catalog);
            }
            if (job.isUntilEnd() && isAtEnd && report.note().state() == State.RUNNING) {
                reportState(State.FINISHED, report.note().reason());
            }
        } catch (IOException | RuntimeException | InterruptedException | StackOverflowError fatal) {
            // One topic's deeply nested schema must not stop the other tables. Any other Error ends the worker.
            reportState(State.STOPPED, TableFailureFormatter.of(fatal));
        }
    }

    private void tryRound(IcebergTableCatalog catalog) throws InterruptedException {
        try {
            round(catalog);
        } catch (InvalidRecordException invalid) {
            // Each retry reads up to that record again, and the table is not running meanwhile.
            backOff(State.STOPPED, invalid.getMessage());
            failure = invalid.getMessage();
            stateOfFailure = State.STOPPED;
        } catch (IOException | RuntimeException failed) {
            LOG.debug("a round of topic {} has failed", topic, failed);
            boolean isStarting = setup.start().roundFailed(topic, failed);
            startFailureCount += isStarting ? 1 : 0;
            boolean isFinal = setup.start().endsTable(failed);
            backOff(isFinal ? State.STOPPED : State.WAITING, TableFailureFormatter.of(failed));
        }
    }

    private void round(IcebergTableCatalog catalog) throws IOException, InterruptedException {
        Instant startTime = Instant.now();
        TableSourceTopicState topicState = source.describe();
        goal.update(topicState);
        switch (begin(catalog, topicState)) {
            case TableCommitCore.Stop stopped -> backOff(State.STOPPED, stopped.reason());
            case TableCommitCore.Wait waiting -> backOff(State.WAITING, waiting.reason());
            case TableCommitCore.ReadFrom start -> {
                if (upkeep.repairIfDue(
                        catalog, topicState.origin(), metadataBytes, table -> updateReport(table, topicState))) {
                    // The position counts the rows with errors, so the next round loads it again.
                    return;
                }
                proven = new HashMap<>(start.marks());
                upkeep.roundBegins(topicState, startTime, start.marks());
                if (source.lacksMemory()) {
                    transferInTurn(catalog, topicState, start);
                } else {
                    source.startAt(topicState.origin(), start.marks(), false);
                    transfer(catalog, topicState, false);
                }
                if (upkeep.maintainIfDue(catalog, topicState.origin(), metadataBytes, isAtEnd)) {
                    reportBlockedReason(topicState);
                }
            }
        }
    }

    private void transferInTurn(
            IcebergTableCatalog catalog, TableSourceTopicState topicState, TableCommitCore.ReadFrom start)
            throws IOException, InterruptedException {
        source.close();
        setup.memory().readTurns().acquire();
        try {
            source.startAt(topicState.origin(), start.marks(), true);
            transfer(catalog, topicState, true);
        } finally {
            source.close();
            setup.memory().readTurns().release();
        }
    }

    private TableCommitCore.Start begin(IcebergTableCatalog catalog, TableSourceTopicState topicState)
            throws IOException, InterruptedException {
        TableMetadataBudget.Lease lease = setup.memory().commitMetadata().acquire(metadataBytes);
        try {
            IcebergTable table = catalog.load(topicState.origin());
            updateReport(table, topicState);
            if (table.position().kind() != job.kind()) {
                return new TableCommitCore.Stop(
                        job.kind() == IcebergTableKind.UPSERT
                                ? "the table has a row for each record, so --upsert needs a new one; name it with --table or --to"
                                : "the table has a row for each key; continue it with --upsert, or name another with --table or --to");
            }
            TableSourceTopicId stored = table.position().origin();
            // In a restored cluster, the table's own topic still has its id.
            if (!stored.topicId().equals(topicState.origin().topicId())) {
                Optional<String> rival = setup.otherTopicWithTableOf(topic);
                if (rival.isPresent()) {
                    return new TableCommitCore.Stop("--table gives topic " + rival.get() + " the same table, and this"
                            + " topic has not written it; change --table or --topic-pattern, or delete one of them");
                }
            }
            TableCommitCore.Start start = core.begin(table.position(), topicState);
            if (!(start instanceof TableCommitCore.ReadFrom)) {
                return start;
            }
            layout.applyTo(table);
            return reviewIfDue(table, topicState) ? core.begin(table.position(), topicState) : start;
        } finally {
            lease.release();
        }
    }

    /**
     * Carries out {@code --unconfirmed} before any record is read, so that it applies to the rows that the status has
     * shown. A table of Lograft 0.8.0 gets its first review here too. Returns true if the table's position has changed.
     */
    private boolean reviewIfDue(IcebergTable table, TableSourceTopicState topicState) throws IOException {
        boolean isDue = table.position()
                .upsert()
                .filter(state -> state.isUnreviewedCopy()
                        || (decision.isPresent() && !state.difference().isEmpty()))
                .isPresent();
        if (isDue) {
            IcebergRoundWriter.Written review =
                    new IcebergUpsertWriter(table, topicState, decoding, layout, Instant.now()).review(decision);
            if (!review.commit().at(Instant.now())) {
                throw new IOException(
                        "another program has changed the table during the review of its unconfirmed rows");
            }
            updateReport(table, topicState);
        }
        decision = Optional.empty();
        return isDue;
    }

    private void transfer(IcebergTableCatalog catalog, TableSourceTopicState topicState, boolean hasTurn)
            throws IOException, InterruptedException {
        IcebergCommitRecordBuffer round = new IcebergCommitRecordBuffer();
        boolean hasCaughtUp;
        Optional<LograftException> readError = Optional.empty();
        try {
            try {
                hasCaughtUp = read(round, topicState, hasTurn);
            } catch (LograftException failed) {
                // The records so far are good, and may be the last of a topic that was deleted.
                readError = Optional.of(failed);
                hasCaughtUp = false;
            }
            core.reached(source.marks());
            boolean hasRead = round.sizeBytes() > 0 || !source.marks().equals(proven);
            if (source.lacksMemory()) {
                source.close();
            }
            Optional<TableSourceTopicState> afterReading =
                    hasRead ? source.describeIfPresent() : Optional.of(topicState);
            afterReading.ifPresent(state -> core.compacted(state.compaction()));
            Optional<TableCommitOffsets> commit = core.end(afterReading.map(TableSourceTopicState::origin));
            if (commit.isPresent()) {
                commit(catalog, afterReading.orElse(topicState), commit.get(), round);
                roundRecordsMax = Math.min(recordsLimit(), 2 * roundRecordsMax);
            }
        } catch (IcebergRecordPartitioner.TooManyPartitions scattered) {
            // The next round reads the first half of these records again.
            roundRecordsMax = round.addedCount() / 2;
            return;
        } catch (IcebergRowBuilder.UnusableSetup unusable) {
            // A round may end long before the first value that can be decoded.
            if (!source.anyOfNewest(topicState, hasTurn, this::isDecodable)) {
                throw unusable;
            }
            decoding.acceptUndecoded();
            return;
        } finally {
            setup.memory().hold(-round.sizeBytes());
        }
        if (readError.isPresent()) {
            throw readError.get();
        }
        failure = "";
        failureCount = 0;
        startFailureCount = 0;
        setup.start().roundSucceeded();
        reportBlockedReason(topicState);
        isAtEnd |= hasCaughtUp && goal.left(proven) == 0;
    }

    private boolean isDecodable(ConsumerRecord record) throws IOException {
        return record.value() != null
                && decoding.decodeValue(record.value(), record.headers()) instanceof DecodingOutcome.Decoded;
    }

    /** Returns true if the backlog has been read. */
    private boolean read(IcebergCommitRecordBuffer round, TableSourceTopicState topicState, boolean hasTurn) {
        long startNs = System.nanoTime();
        TableBackfillTarget turnGoal = new TableBackfillTarget();
        turnGoal.update(topicState);
        if (backlog < 0) {
            // In this order, other threads never take the backlog for read before it is.
            backlogLeft = goal.left(source.marks());
            backlog = backlogLeft;
        }
        for (long checkedNs = startNs; ; ) {
            long nowNs = System.nanoTime();
            if (!isAtEnd && hasCaughtUp(topicState, nowNs - startNs)) {
                return true;
            }
            boolean isDue = nowNs - startNs >= job.commitInterval().toNanos() && (isAtEnd || backlogLeft > 0);
            boolean isTurnOver =
                    hasTurn && (nowNs - startNs >= TURN_MAX.toNanos() || turnGoal.left(source.marks()) == 0);
            if (isDue
                    || isTurnOver
                    || source.lacksMemory()
                    || isStopping()
                    || setup.memory().isFull(round.sizeBytes())
                    || round.records().size() >= roundRecordsMax) {
                return false;
            }
            if (nowNs - checkedNs >= Duration.ofSeconds(1).toNanos()) {
                checkedNs = nowNs;
                reportBlockedReason(topicState);
            }
            poll(round);
        }
    }

    private boolean hasCaughtUp(TableSourceTopicState topicState, long readingNs) {
        Map<Integer, TableSourceOffset> marks = source.marks();
        // A partition without a leader has an unknown end.
        backlogLeft = goal.left(marks) + topicState.offlinePartition().stream().count();
        return backlogLeft == 0 && (!goal.mayBeTruncated(marks) || readingNs >= TRUNCATION_WAIT.toNanos());
    }

    private void poll(IcebergCommitRecordBuffer round) {
        long bytesBefore = round.sizeBytes();
        try {
            for (ConsumerRecord record : source.poll(POLL)) {
                round.add(IcebergCommitRecordBuffer.Entry.of(record, core.epochOfRow(record.leaderEpoch())));
            }
        } catch (LograftException failed) {
            if (failed.code() == ErrorCode.RECORDS_DAMAGED && !job.isUntilEnd()) {
                // The other partitions continue, and the table's status names the range.
                return;
            }
            TableSourceTopicReader.Divergence divergence =
                    TableSourceTopicReader.Divergence.in(failed).orElseThrow(() -> failed);
            core.reached(source.marks());
            TableSourceOffset again = core.diverged(divergence.partition(), divergence.offset());
            source.seek(divergence.partition(), again);
            proven.merge(
                    divergence.partition(),
                    again,
                    BinaryOperator.minBy(Comparator.comparingLong(TableSourceOffset::offset)));
        } finally {
            setup.memory().hold(round.sizeBytes() - bytesBefore);
        }
    }

    private void commit(
            IcebergTableCatalog catalog,
            TableSourceTopicState topicState,
            TableCommitOffsets commit,
            IcebergCommitRecordBuffer round)
            throws IOException, InterruptedException {
        TableMetadataBudget.Lease lease = setup.memory().commitMetadata().acquire(metadataBytes);
        try {
            IcebergTable table = catalog.load(topicState.origin());
            // If another worker has written these records, their files would only be left over.
            if (commit.fits(table.position())) {
                layout.applyTo(table);
                commit(table, topicState, commit, round);
            }
            updateReport(table, topicState);
        } finally {
            lease.release();
        }
    }

    private void commit(
            IcebergTable table,
            TableSourceTopicState topicState,
            TableCommitOffsets commit,
            IcebergCommitRecordBuffer round)
            throws IOException, InterruptedException {
        Optional<Long> snapshot = table.snapshotId();
        setup.memory().writers().acquire();
        IcebergRoundWriter.Written written;
        try {
            written = writerOf(table, topicState).write(round, commit);
        } finally {
            setup.memory().writers().release();
        }
        if (written.commit().at(Instant.now())) {
            written.offsets().notes().forEach(note -> setup.warnings().accept(topic + ": " + note));
        } else if (table.reloadedPosition().equals(commit.from())
                && table.snapshotId().equals(snapshot)) {
            throw new IOException("the commit was refused, although no other worker has written the table");
        }
    }

    private IcebergRoundWriter writerOf(IcebergTable table, TableSourceTopicState topicState) {
        return switch (job.kind()) {
            case APPEND -> IcebergRoundWriter.appending(table, decoding, layout, Instant.now());
            case UPSERT -> new IcebergUpsertWriter(table, topicState, decoding, layout, Instant.now());
        };
    }

    private void backOff(State state, String reason) throws InterruptedException {
        source.close();
        failure = state == State.WAITING ? reason : "";
        stateOfFailure = State.WAITING;
        failureCount++;
        if (job.isUntilEnd() && (state == State.STOPPED || failureCount - startFailureCount == FAILURES_MAX)) {
            reportState(State.STOPPED, reason);
            stop();
            return;
        }
        reportState(state, reason);
        int doublings = failureCount > startFailureCount ? failureCount - startFailureCount : failureCount;
        long pauseMs = Math.min(BACKOFF_MAX.toMillis(), 500L << Math.min(doublings, 10));
        var unused = stop.await(pauseMs, TimeUnit.MILLISECONDS);
    }

    /** Reports why the round is blocked, or else that the table is running. */
    private void reportBlockedReason(TableSourceTopicState topicState) {
        Optional.of(failure)
                .filter(reason -> !reason.isEmpty())
                .or(source::readFailure)
                .or(() -> topicState.offlinePartition().stream()
                        .mapToObj(partition -> "partition " + partition + " has no leader")
                        .findFirst())
                .ifPresentOrElse(
                        reason -> reportState(failure.isEmpty() ? State.WAITING : stateOfFailure, reason),
                        () -> reportState(
                                State.RUNNING,
                                missingPartitionColumn
                                        .map(column -> "the table keeps its partitioning until it has the column "
                                                + column + ", which --partition-by names")
                                        .filter(reason ->
                                                upkeep.maintenanceFailure().isEmpty())
                                        .orElse(upkeep.maintenanceFailure())));
    }

    private void reportState(State state, String reason) {
        // The command's error names the reason, but only once the other tables are done.
        boolean endsCommand = state == State.STOPPED
                && job.isUntilEnd()
                && setup.firstTopics().size() == 1;
        if (!reason.isEmpty() && !reason.equals(report.note().reason()) && !endsCommand) {
            setup.warnings().accept(topic + ": " + reason);
        }
        report = report.in(state, reason);
    }

    private void updateReport(IcebergTable table, TableSourceTopicState topicState) {
        metadataBytes = table.metadataBytes();
        missingPartitionColumn = layout.missingColumn(table).filter(column -> table.rowCount() > 0);
        IcebergCommittedOffsets position = table.position();
        IcebergTableStatus last = report.note();
        String difference = position.upsert().map(UpsertTableState::difference).orElse("");
        // A job names the difference in its error.
        if (last.difference().isEmpty() && !difference.isEmpty() && !job.isUntilEnd()) {
            setup.warnings().accept(topic + ": " + difference + ". " + IcebergTableStatus.CURE);
        }
        report = new IcebergTableTaskReport(
                new IcebergTableStatus(
                        last.table(),
                        last.state(),
                        last.reason(),
                        difference,
                        table.rowCount(),
                        position.errorRows(),
                        table.lastCommit()),
                position.origin().equals(topicState.origin()) ? position.marks() : Map.of(),
                true);
    }
}
