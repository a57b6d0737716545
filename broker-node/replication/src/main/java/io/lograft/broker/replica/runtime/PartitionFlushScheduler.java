package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.PartitionFlushRound;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.FlushMode;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the fsyncs of one partition's log: while one flush runs, new appends wait for the next flush. A small flush
 * goes to the log directory's shared write-ahead journal ({@link JournalFlushBatcher}). Any other flush fsyncs the
 * log's own files on a flush thread. With {@code flush.mode=os}, acknowledgements do not wait for a flush, so flushes
 * are rare. Owned by: partition loop.
 *
 * <p>A log with {@code flush.mode=os} is still flushed now and then. Otherwise its recovery point would stand still,
 * and a start after a kill would have to read whole segments.
 */
final class PartitionFlushScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionFlushScheduler.class);
    private static final long ROOM_RETRY_MS = 1_000;
    /**
     * Work that no acknowledgement waits for is done once in so many ticks: flushing a log with {@code flush.mode=os}
     * that grows slowly, and writing a new leader epoch to its file.
     */
    private static final int LAZY_TICKS = 10;

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final ReplicaDependencies dependencies;
    private final BackgroundLogTaskLock rounds = new BackgroundLogTaskLock();
    private final PartitionWriteBackScheduler writeBacks;
    private boolean isWanted;
    /** Null until a round fails; a later fsync would prove nothing. */
    private IOException failure;

    private boolean isWaitingForRoom;
    private FlushMode wantedMode = FlushMode.COMMIT;
    private int ticks;
    private boolean isLazyRoundDue;

    PartitionFlushScheduler(ReplicaContext partition) {
        this.partition = partition;
        this.log = partition.log();
        this.dependencies = partition.dependencies();
        this.writeBacks = new PartitionWriteBackScheduler(partition, this::fail);
        // The partitions of a topic take turns.
        this.ticks = partition.id().partition() % LAZY_TICKS;
    }

    EventLoop loop() {
        return partition.loopContext().loop();
    }

    /** See {@link ReplicaTaskExecutor#runWithLog}. */
    void runWithLog(Runnable task) {
        partition.loop().runWithLog(task);
    }

    /** Sets the flush mode that the replica uses. The log records it a little later. */
    void useMode(FlushMode mode) {
        wantedMode = mode;
    }

    /** Starts any flush that is due. Must be called about once a second while {@link #isWaiting}. */
    void tick() {
        // A write that found no room may have closed a segment, which cannot be deleted before its round.
        isWanted |= log.hasMuchToFlush();
        ticks = (ticks + 1) % LAZY_TICKS;
        isWanted |= ticks == 0 && log.hasUnwrittenEpochs();
        isLazyRoundDue |= ticks == 0 && isWanted;
        startIfNeeded();
    }

    /** Returns true if a later {@link #tick} may have to start a flush. */
    boolean isWaiting() {
        return (isWanted && log.needsFlush()) || log.hasMuchToFlush() || log.hasUnwrittenEpochs();
    }

    /** Records that written data needs to be flushed. */
    void requestFlush() {
        isWanted = true;
    }

    /** Begins a round unless one runs, and any write-back that is due. */
    void startIfNeeded() {
        startRoundIfNeeded();
        if (failure == null) {
            writeBacks.startIfNeeded();
        }
    }

    private void startRoundIfNeeded() {
        if (!isWanted || failure != null || !rounds.mayBegin() || isWaitingForRoom || !log.needsFlush()) {
            return;
        }
        boolean isLazy = wantedMode == FlushMode.OS && log.flushMode() == FlushMode.OS;
        if (isLazy && !isLazyRoundDue && !log.hasMuchToFlush()) {
            return;
        }
        boolean bypassesJournal = isLazy || (isLazyRoundDue && log.hasUnwrittenEpochs());
        isWanted = false;
        isLazyRoundDue = false;
        rounds.begin();
        PartitionFlushRound round = log.beginFlush(
                bypassesJournal ? Optional.empty() : partition.loopContext().journal());
        if (round.journalWrite().isPresent()) {
            partition.loopContext().toJournal(new JournalFlushBatcher.Round(this, round));
        } else {
            dependencies.flushThreads().execute(() -> run(round));
        }
    }

    /** The journal has made the round durable, or has declined it. */
    void leftJournal(PartitionFlushRound round) {
        if (round.isDone()) {
            completed(round);
        } else {
            dependencies.flushThreads().execute(() -> run(round));
        }
    }

    private void run(PartitionFlushRound round) {
        try {
            long startNs = System.nanoTime();
            round.run();
            dependencies.metrics().flushTook(System.nanoTime() - startNs);
            partition.loop().execute(() -> completed(round));
            round.evict();
        } catch (DiskFullException full) {
            partition.loop().execute(() -> outOfRoom(round, full));
        } catch (IOException failed) {
            partition.loop().execute(() -> failed(failed));
        }
    }

    /** Handles the failure of the running round. */
    void failed(IOException failed) {
        fail(failed);
        rounds.end();
    }

    /** Schedules the round again, because its records were flushed but there was no space for a side file. */
    private void outOfRoom(PartitionFlushRound round, DiskFullException full) {
        LOG.warn("{}: a flush waits for room on the disk: {}", partition.name(), full.getMessage());
        isWanted = true;
        isWaitingForRoom = true;
        partition.loop().schedule(ROOM_RETRY_MS, () -> {
            isWaitingForRoom = false;
            startIfNeeded();
        });
        completed(round);
    }

    private void completed(PartitionFlushRound round) {

        try {
            if (!log.completeFlush(round)) {
                // The round is void. The next one begins at the end of the turn.
                isWanted = true;
            }
            partition.on(ReplicaEvent.Flushed.INSTANCE);
        } catch (IOException failed) {
            fail(failed);
        }
        rounds.end();
    }

    private void fail(IOException failed) {
        failure = failed;
        partition.storageFailed(failed);
    }

    void rethrowFailure() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    /** Starts no more rounds, and runs the task once none is running. */
    void stop(Runnable whenIdle) {
        rounds.stop(() -> writeBacks.stop(whenIdle));
    }
}
