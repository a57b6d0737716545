package io.lograft.broker.api.produce;

import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Detects partitions that have stopped committing produced batches, so that these partitions do not hold up writes to
 * others.
 *
 * <p>A batch that waits for its commit normally counts against the in-flight limits of the broker
 * ({@link ProduceBacklogLimiter}) and of its producer's gRPC stream. A stalled partition's batches are moved to a
 * separate memory budget, the one for waiting requests. The batches of a partition that is only slow are not moved, so
 * its producers are slowed down. Thread-safe.
 */
final class StalledProducePartitionTracker {
    /** A partition is stalled after this many consecutive ticks with pending batches and no commit. */
    static final int STALL_TICKS = 4;

    /** One batch that waits for its commit. */
    static final class PendingBatch {
        private final PartitionId partition;
        private final int sizeBytes;
        private final Runnable leaveBacklog;

        PendingBatch(PartitionId partition, int sizeBytes, Runnable leaveBacklog) {
            this.partition = partition;
            this.sizeBytes = sizeBytes;
            this.leaveBacklog = leaveBacklog;
        }
    }

    private static final class Progress {
        private final Set<PendingBatch> inBacklog = new HashSet<>();
        private int batchCount;
        private long sizeBytes;
        private int ticksWithoutCommit;
    }

    private final TenantFairSharePool.Lease queue;
    private final long bytesMax;

    // Guarded by this object's monitor.
    private final Map<PartitionId, Progress> partitions = new HashMap<>();
    private long movedBytes;

    /** Takes at most {@code bytesMax} of the queue. */
    StalledProducePartitionTracker(TenantFairSharePool.Lease queue, long bytesMax) {
        this.queue = queue;
        this.bytesMax = bytesMax;
    }

    /**
     * Tracks a batch. Returns false if it must be rejected, because its partition is stalled and would use up the
     * budget of others.
     */
    synchronized boolean tryAdd(PendingBatch batch) {
        Progress progress = partitions.computeIfAbsent(batch.partition, first -> new Progress());
        if (progress.ticksWithoutCommit >= STALL_TICKS
                && movedBytes + progress.sizeBytes + batch.sizeBytes > bytesMax / 2) {
            return false;
        }
        progress.inBacklog.add(batch);
        progress.batchCount++;
        progress.sizeBytes += batch.sizeBytes;
        return true;
    }

    /** Ends a batch that was added. True if it is still in the backlog, from which the caller then releases it. */
    synchronized boolean complete(PendingBatch batch, ProduceOutcome outcome) {
        Progress progress = partitions.get(batch.partition);
        if (outcome instanceof ProduceOutcome.Acknowledged) {
            progress.ticksWithoutCommit = 0;
        }
        progress.sizeBytes -= batch.sizeBytes;
        if (--progress.batchCount == 0) {
            partitions.remove(batch.partition);
        }
        boolean isInBacklog = progress.inBacklog.remove(batch);
        if (!isInBacklog) {
            movedBytes -= batch.sizeBytes;
            queue.release(batch.sizeBytes);
        }
        return isInBacklog;
    }

    void tick() {
        takeStalled().forEach(batch -> batch.leaveBacklog.run());
    }

    private synchronized List<PendingBatch> takeStalled() {
        List<PendingBatch> moved = new ArrayList<>();
        for (Progress progress : partitions.values()) {
            if (++progress.ticksWithoutCommit < STALL_TICKS) {
                continue;
            }
            for (PendingBatch batch : List.copyOf(progress.inBacklog)) {
                if (movedBytes + batch.sizeBytes <= bytesMax && queue.tryTake(batch.sizeBytes)) {
                    movedBytes += batch.sizeBytes;
                    progress.inBacklog.remove(batch);
                    moved.add(batch);
                }
            }
        }
        return moved;
    }
}
