package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.queue.partition.QueuePartitionLogView;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.record.BatchReader;
import io.lograft.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads a partition's log for a queue, and caches recent batches, so that each is read and decoded once however many
 * workers get records from that batch.
 *
 * <p>Owned by: the queue's loop.
 */
final class CachingQueueLog implements QueuePartitionLogView {
    private static final int SEQUENTIAL_READ_BYTES = 512 << 10;

    /** A retry needs one batch. */
    private static final int SINGLE_READ_BYTES = 16 << 10;

    private static final int CACHED_BYTES_MAX = 8 << 20;

    private static final long RETRY_BACKOFF_MS = 1_000;
    private static final long IDLE_MS = 2_000;
    private static final FetchBufferPool BUFFERS = FetchBufferPool.unpooled();

    private final QueueContext context;
    private final ReplicaRuntime partition;
    private final int leaderEpoch;
    private final EventLoop loop;
    private final Runnable wake;
    private final QueueBatchCache cache;

    private Isolation isolation = Isolation.UNCOMMITTED;
    private boolean isUsed;
    private long usedAtMs;

    /** Waits for a slow source at {@code preparingOffset}, or null. */
    private PartitionFetchCursor preparing;

    private long preparingOffset;
    private long preparingSinceMs;
    private Optional<Failure> failure = Optional.empty();
    private long failedAtMs;
    private long lastReadOffset = -1;

    CachingQueueLog(QueueContext context, ReplicaRuntime partition, int leaderEpoch, EventLoop loop, Runnable wake) {
        this.context = context;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.loop = loop;
        this.wake = wake;
        this.cache = new QueueBatchCache(context.memory()::countCached);
    }

    @Override
    public void isolate(Isolation newer) {
        if (newer != isolation) {
            isolation = newer;
            close();
        }
    }

    @Override
    public long startOffset() {
        return partition.view().logStartOffset();
    }

    @Override
    public OffsetGaps gaps() {
        return partition.gaps();
    }

    @Override
    public long endOffset() {
        ReplicaReadBounds view = partition.view();
        return isolation == Isolation.COMMITTED ? view.lastStableOffset() : view.highWatermark();
    }

    @Override
    public Optional<QueueRecordBatchView> batchAt(long offset) {
        if (offset < startOffset() || offset >= endOffset()) {
            return Optional.empty();
        }
        isUsed = true;
        return cache.find(offset).or(() -> {
            read(offset);
            return cache.find(offset);
        });
    }

    /**
     * Estimates the timestamp of an uncached remote offset instead of downloading it, because every metrics scrape
     * calls this.
     */
    @Override
    public long timestampAt(long offset) {
        boolean isRemote = offset >= startOffset() && offset < partition.log().logStartOffset();
        return isRemote && cache.find(offset).isEmpty()
                ? context.local().offsets().estimateMs(partition, offset)
                : QueuePartitionLogView.super.timestampAt(offset);
    }

    private void read(long offset) {
        // A damaged range must not keep the records before it from being delivered again.
        boolean mayFailAgain = damage().isPresent() ? offset == lastReadOffset : failure.isPresent();
        boolean isBackingOff = mayFailAgain && loop.clock().nowMs() < failedAtMs + RETRY_BACKOFF_MS;
        if (isBackingOff || (preparing != null && preparingOffset == offset)) {
            return;
        }
        lastReadOffset = offset;
        // Remote storage decides by itself how much of the limit it uses.
        boolean isRemote = offset < partition.log().logStartOffset();
        int bytes = isRemote || cache.hasBatchEndingAt(offset - 1) ? SEQUENTIAL_READ_BYTES : SINGLE_READ_BYTES;
        FetchStartPosition start =
                new FetchStartPosition(offset, leaderEpoch, -1, FetchStartPosition.Style.REQUEST, isolation, "");
        PartitionFetchCursor cursor =
                context.local().reader().openBlocking(partition.id(), start, loop, this::prepared);
        List<ByteBuffer> slices = List.of();
        cursor.expectScatteredReads();
        if (cursor.poll()) {
            FetchReadResult.Batches batches =
                    cursor.read(bytes, Integer.MAX_VALUE, BUFFERS.loan()).batchesOrNone();
            slices = batches.slices();
            cacheBatches(offset, batches);
        }
        if (slices.isEmpty() && cursor.state().refusal().isEmpty() && preparing == null) {
            preparing = cursor;
            preparingOffset = offset;
            preparingSinceMs = loop.clock().nowMs();
        } else {
            end(cursor);
        }
    }

    private void prepared() {
        stopPreparing();
        wake.run();
    }

    private void stopPreparing() {
        if (preparing != null) {
            end(preparing);
            preparing = null;
        }
    }

    /** The queue notices a new leader and a new log start by itself, so only a failed read is remembered. */
    private void end(PartitionFetchCursor cursor) {
        cursor.close();
        failure = cursor.state()
                .refusal()
                .filter(refused -> refused.code() == ErrorCode.STORAGE_ERROR
                        || refused.code() == ErrorCode.RECORDS_DAMAGED
                        || refused.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE)
                .map(refused -> refused.failure());
        failedAtMs = loop.clock().nowMs();
    }

    private void cacheBatches(long offset, FetchReadResult.Batches batches) {
        cache.evictTo(context.memory().isCacheFull() ? SEQUENTIAL_READ_BYTES : CACHED_BYTES_MAX);
        long from = offset;
        for (ByteBuffer slice : batches.slices()) {
            for (BatchReader reader = BatchReader.over(slice); reader.advance(); ) {
                RecordBatch batch = reader.batch();
                cache.put(
                        from,
                        batches.aborted().covers(batch.header())
                                ? QueueRecordBatchView.aborted(batch)
                                : QueueRecordBatchView.of(batch));
                from = batch.nextOffset();
            }
        }
    }

    /** Gives back the memory of a log that is not read. Also gives up a read that has waited for long, so that it is tried again. */
    void tick(long nowMs) {
        if (isUsed) {
            isUsed = false;
            usedAtMs = nowMs;
        } else if (nowMs - usedAtMs >= IDLE_MS) {
            cache.evictTo(0);
        }
        if (preparing != null && nowMs - preparingSinceMs >= RETRY_BACKOFF_MS) {
            stopPreparing();
        }
    }

    /** Why the last read failed; empty if it did not. */
    String blockedReason() {
        return failure.map(cause -> "the log cannot be read: " + cause.message())
                .orElse("");
    }

    /** Returns the error of the last read, if it met a damaged range that has not been deleted since. */
    Optional<Failure> damage() {
        return failure.filter(cause -> cause.detail(Failure.DAMAGED_END_OFFSET)
                .filter(end -> Long.parseLong(end) > startOffset())
                .isPresent());
    }

    void close() {
        stopPreparing();
        cache.evictTo(0);
    }
}
