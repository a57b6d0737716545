package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.PartitionReplica;
import io.lograft.broker.replica.ReplicaEvent;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the files of a running replica: retention, checkpoints, the work of the compactor, and the last flush.
 * Owned by: partition loop, but for the methods that say "any thread".
 */
public final class ReplicaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStorage.class);

    private final ReplicaContext context;
    private final PartitionReplica replica;
    private final PartitionLog log;
    private final FlushDriver flushes;
    private final RetentionCheck retention;
    private final SegmentDeleter deleter;

    private volatile boolean areFilesHeld;
    private boolean isStopped;
    /** The checkpoint that is on disk; null as long as none of this replica is. */
    private LogDirectory.Checkpoint recorded;

    ReplicaStorage(ReplicaContext context, PartitionReplica replica, FlushDriver flushes, RetentionCheck retention) {
        this.context = context;
        this.replica = replica;
        this.log = context.log();
        this.flushes = flushes;
        this.retention = retention;
        this.deleter = new SegmentDeleter(context);
    }

    /** Something to be done with the log on the partition's loop. */
    public interface LogWork<T> {
        T on(PartitionLog log, long highWatermark) throws IOException;
    }

    /** Applies retention, expires producers and rolls an old segment. Loop only. */
    void tick() {
        try {
            retention.tick(replica, log);
            if (retention.isClockSound()) {
                log.expireProducers(context.loop().clock().wallMs());
            }
            if (log.tick(context.loop().clock().wallMs())) {
                flushes.want();
            }
            flushes.tick();
        } catch (DiskFullException full) {
            // The segment stays as it is, however old, until the next tick finds room for another.
            LOG.debug("{}: no room for a new segment: {}", context.name(), full.getMessage());
            flushes.tick();
        } catch (IOException failed) {
            context.storageFailed(failed);
        }
        deleter.deleteDiscarded();
    }

    /**
     * The next checkpoint; null where nothing has changed since the last time, or the replica has stopped. Any thread.
     */
    public CompletableFuture<LogDirectory.Checkpoint> checkpoint() {
        CompletableFuture<LogDirectory.Checkpoint> point = new CompletableFuture<>();
        context.loop().execute(() -> point.complete(isStopped ? null : changedCheckpoint()));
        return point;
    }

    /** How it is now; null for a replica that has stopped. Any thread. */
    public CompletableFuture<LogDirectory.Checkpoint> state() {
        CompletableFuture<LogDirectory.Checkpoint> point = new CompletableFuture<>();
        context.loop().execute(() -> point.complete(isStopped ? null : checkpointNow()));
        return point;
    }

    private LogDirectory.Checkpoint changedCheckpoint() {
        LogDirectory.Checkpoint now = checkpointNow();
        return now.equals(recorded) ? null : now;
    }

    private LogDirectory.Checkpoint checkpointNow() {
        long highWatermark = Math.min(replica.highWatermark(), log.flushedOffset());
        return new LogDirectory.Checkpoint(log.recoveryPoint(), highWatermark, log.logStartOffset());
    }

    /** The checkpoint is on disk. Any thread. */
    public void checkpointed(LogDirectory.Checkpoint point) {
        context.loop().execute(() -> {
            if (isStopped) {
                return;
            }
            recorded = point;
            try {
                long before = log.recordedLogStart();
                log.recorded(point.recoveryPoint(), point.logStartOffset());
                if (log.recordedLogStart() != before) {
                    context.on(ReplicaEvent.LogStartRecorded.INSTANCE);
                }
            } catch (IOException failed) {
                context.storageFailed(failed);
            }
        });
    }

    /**
     * Has something done with the log, for a thread that waits for it; null for a replica that has stopped. Any thread.
     */
    public <T> CompletableFuture<T> withLog(LogWork<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        context.loop().execute(() -> {
            try {
                done.complete(isStopped ? null : work.on(log, replica.highWatermark()));
            } catch (DiskFullException full) {
                done.completeExceptionally(full);
            } catch (IOException failed) {
                context.storageFailed(failed);
                done.completeExceptionally(failed);
            }
        });
        return done;
    }

    /** Nothing may take the place of the log's files while they are copied, or may again. Any thread. */
    public CompletableFuture<Void> holdFiles(boolean held) {
        return CompletableFuture.runAsync(() -> areFilesHeld = held, context.loop());
    }

    /** True while {@link #holdFiles} says so. Any thread. */
    public boolean areFilesHeld() {
        return areFilesHeld;
    }

    /** The free space of the replica's disk. Any thread. */
    public DiskBudget diskBudget() {
        return context.ports().diskBudget();
    }

    /** Flushes and closes the log of a replica that has stopped; the last checkpoint. Blocks for a few fsyncs. */
    public LogDirectory.Checkpoint closeLog() throws IOException {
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
