package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.DeletionHold;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the files of a running replica: retention, checkpoints, access for the compactor, and the final flush.
 * Owned by: partition loop, except for methods marked "any thread".
 */
public final class ReplicaFileMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFileMaintenance.class);

    private final ReplicaContext context;
    private final PartitionReplica replica;
    private final PartitionLog log;
    private final PartitionFlushScheduler flushes;
    private final RetentionEnforcer retention;
    private final SegmentDeleter deleter;
    private final ReplicaTicker.Entry ticks;

    private volatile boolean areFilesHeld;
    private volatile boolean mayHaveCompactionPlan;
    private boolean isStopped;
    /** The checkpoint that is on disk; null as long as none of this replica is. */
    private ReplicaCheckpoint recorded;

    ReplicaFileMaintenance(
            ReplicaContext context,
            PartitionReplica replica,
            PartitionFlushScheduler flushes,
            RetentionEnforcer retention,
            ReplicaTicker.Entry ticks) {
        this.ticks = ticks;
        this.context = context;
        this.replica = replica;
        this.log = context.log();
        this.flushes = flushes;
        this.retention = retention;
        this.deleter = new SegmentDeleter(context);
    }

    /** A task that runs with exclusive access to the log. */
    public interface LogWork<T> {
        T on(PartitionLog log, long highWatermark) throws IOException;
    }

    /** For how long retention has been behind, and why. The cause is empty if it is not known. */
    public record RetentionDelay(long durationMs, String cause) {}

    /** Returns how far retention is behind. Any thread. */
    public RetentionDelay retentionDelay() {
        RetentionDelay ofChecks = retention.delay(ticks.restEndMs());
        long backlogMs = deleter.backlogMs();
        return backlogMs > ofChecks.durationMs()
                ? new RetentionDelay(backlogMs, "the disk deletes segments too slowly")
                : ofChecks;
    }

    /** Returns what delays the partition's deletions, if this replica leads. Any thread. */
    public List<DeletionHold> deletionHolds() {
        return retention.holds();
    }

    /** Applies retention, expires producers and rolls an old segment. Loop only. */
    void tick() {
        if (replica.isLeader()) {
            log.producerAccount().lead();
        } else {
            log.producerAccount().follow();
        }
        long wallMs = context.loop().clock().wallMs();
        retention.tick(replica, log);
        if (retention.isClockSound()) {
            log.updateAppendTimes(wallMs);
            log.expireProducers(wallMs);
        }
        if (!log.damage().known().isEmpty()) {
            context.dependencies().failures().stillDamaged(context.id());
        }
        context.loop().runWithLog(() -> tickFiles(wallMs));
    }

    private void tickFiles(long wallMs) {
        if (isStopped) {
            return;
        }
        log.peerCompaction()
                .nextRequest(wallMs)
                .ifPresent(offset -> context.dependencies().failures().tombstonesWait(context.id(), offset));
        if (log.blocksToTick(wallMs)) {
            context.onDisk(() -> log.tick(wallMs), this::ticked, this::tickFailed);
        } else {
            context.onLoop(() -> log.tick(wallMs), this::ticked, this::tickFailed);
        }
    }

    private void ticked(boolean hasRolled) {
        if (hasRolled) {
            flushes.requestFlush();
        }
        flushes.tick();
        deleter.deleteDiscarded();
    }

    private void tickFailed(IOException failed) {
        if (failed instanceof DiskFullException) {
            // The segment stays as it is, however old, until the next tick finds room for another.
            LOG.debug("{}: no room for a new segment: {}", context.name(), failed.getMessage());
            flushes.tick();
        } else {
            context.storageFailed(failed);
        }
        deleter.deleteDiscarded();
    }

    /**
     * Returns for how long {@link #tick} has nothing to do, unless a task or an event comes first. Each step of a tick must
     * have its condition here.
     */
    long idleMs() {
        if (flushes.isWaiting() || deleter.isBusy() || !log.damage().known().isEmpty() || changedCheckpoint() != null) {
            return 0;
        }
        mayHaveCompactionPlan = log.mayHaveCompactionPlan();
        return Math.min(
                retention.idleMs(replica), log.idleMs(context.loop().clock().wallMs()));
    }

    /** Returns false if the replica rests at this monotonic time, and has nothing to compact or erase. Any thread. */
    public boolean mayNeedCompactionAt(long nowMs) {
        return nowMs >= ticks.restEndMs() || mayHaveCompactionPlan;
    }

    /**
     * The next checkpoint; null where nothing has changed since the last time, or the replica has stopped. Any thread.
     */
    public CompletableFuture<ReplicaCheckpoint> checkpoint() {
        CompletableFuture<ReplicaCheckpoint> point = new CompletableFuture<>();
        context.loop().execute(() -> point.complete(isStopped ? null : changedCheckpoint()));
        return point;
    }

    /** Returns the current checkpoint values, or null if the replica has stopped. Any thread. */
    public CompletableFuture<ReplicaCheckpoint> state() {
        CompletableFuture<ReplicaCheckpoint> point = new CompletableFuture<>();
        context.loop().execute(() -> point.complete(isStopped ? null : checkpointNow()));
        return point;
    }

    private ReplicaCheckpoint changedCheckpoint() {
        ReplicaCheckpoint now = checkpointNow();
        return now.equals(recorded) ? null : now;
    }

    private ReplicaCheckpoint checkpointNow() {
        long highWatermark = Math.min(replica.highWatermark(), log.flushedOffset());
        return new ReplicaCheckpoint(log.recoveryPoint(), highWatermark, log.logStartOffset());
    }

    /** The checkpoint is on disk. Any thread. */
    public void checkpointed(ReplicaCheckpoint point) {
        context.loop().execute(() -> {
            if (isStopped) {
                return;
            }
            recorded = point;
            if (log.blocksToRecord(point.logStartOffset())) {
                context.onDisk(() -> recordInLog(point), this::recordedInLog, context::storageFailed);
            } else {
                context.onLoop(() -> recordInLog(point), this::recordedInLog, context::storageFailed);
            }
        });
    }

    /** Passes the checkpointed offsets to the log, and returns true if its recorded start offset has changed. */
    private boolean recordInLog(ReplicaCheckpoint point) throws IOException {
        long before = log.recordedLogStart();
        log.recorded(point.recoveryPoint(), point.logStartOffset());
        return log.recordedLogStart() != before;
    }

    private void recordedInLog(boolean hasNewStart) {
        if (hasNewStart) {
            context.on(ReplicaEvent.LogStartRecorded.INSTANCE);
        }
    }

    /**
     * Runs a task on the loop with exclusive access to the log. The result is null if the replica has stopped. Any
     * thread.
     */
    public <T> CompletableFuture<T> withLog(LogWork<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        context.loop()
                .execute(() -> context.onLoop(() -> unlessStopped(work), done::complete, failed -> fail(done, failed)));
        return done;
    }

    /**
     * Runs a blocking task on a disk thread with exclusive access to the log. The result is null if the replica has
     * stopped.
     */
    public <T> CompletableFuture<T> withLogOnDisk(LogWork<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        context.loop()
                .execute(() -> context.onDisk(() -> unlessStopped(work), done::complete, failed -> fail(done, failed)));
        return done;
    }

    /** Runs a step of a repair like {@link #withLogOnDisk}. Afterwards flushes a closed segment, and updates the readers' bounds. */
    public <T> CompletableFuture<T> repairLog(LogWork<T> work) {
        CompletableFuture<T> done = withLogOnDisk(work);
        done.thenRun(() -> context.loop().execute(() -> {
            if (!isStopped) {
                ticked(log.hasMuchToFlush());
                context.on(ReplicaEvent.Tick.INSTANCE);
            }
        }));
        return done;
    }

    private <T> T unlessStopped(LogWork<T> work) throws IOException {
        return isStopped ? null : work.on(log, replica.highWatermark());
    }

    private void fail(CompletableFuture<?> work, IOException failed) {
        if (!(failed instanceof DiskFullException)) {
            context.storageFailed(failed);
        }
        work.completeExceptionally(failed);
    }

    /** Forbids or allows replacing the log's files. It is forbidden while they are being copied. Any thread. */
    public CompletableFuture<Void> holdFiles(boolean held) {
        return CompletableFuture.runAsync(() -> areFilesHeld = held, context.loop());
    }

    /** Returns the state last set by {@link #holdFiles}. Any thread. */
    public boolean areFilesHeld() {
        return areFilesHeld;
    }

    /** The free space of the replica's disk. Any thread. */
    public DiskSpaceBudget diskBudget() {
        return context.dependencies().diskBudget();
    }

    /** Flushes and closes the log of a replica that has stopped; the last checkpoint. Blocks for a few fsyncs. */
    public ReplicaCheckpoint closeLog() throws IOException {
        flushes.rethrowFailure();
        log.closeCleanly();
        return checkpointNow();
    }

    /** Begins no further work on the files, and runs the task once no other thread writes to them. */
    void stop(Runnable whenIdle) {
        isStopped = true;
        flushes.stop(() -> deleter.stop(whenIdle));
    }
}
