package io.lograft.broker.gateway.read;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.gateway.read.BatchSource.Chunk;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.client.LograftException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reads a replica of this broker with a {@link PartitionFetchCursor}, whose loop the calling thread runs. Thread-safe. */
record LocalReplicaReader(PartitionFetchCursorFactory cursors, BrokerMetrics metrics) {

    /** Fetches as {@link BatchSource#fetch} does. Without a rack, only a leader serves the request. */
    Optional<Chunk> fetch(BatchSource.Request request, String rack, LongSupplier timeLeftMs)
            throws InterruptedException {
        Semaphore woken = new Semaphore(0);
        EventLoop loop = EventLoop.withoutThread("simple-api-read", Clock.SYSTEM, woken::release);
        FetchStartPosition start = new FetchStartPosition(
                request.offset(), -1, -1, FetchStartPosition.Style.REQUEST, request.isolation(), rack);
        try (PartitionFetchCursor cursor =
                cursors.open(request.partition(), start, request.tenant(), loop, woken::release)) {
            for (boolean isWatching = false; ; isWatching = true) {
                woken.drainPermits();
                long untilTimerMs = loop.runBatch();
                Optional<Chunk> chunk = cursor.poll() ? read(cursor, request.bytesMax(), woken) : Optional.empty();
                if (cursor.state() instanceof FetchCursorState.Refused refused && chunk.isEmpty()) {
                    throw new LograftException(refused.why().failure());
                }
                long leftMs = timeLeftMs.getAsLong();
                if (chunk.isPresent() || leftMs <= 0) {
                    return chunk;
                }
                if (isWatching) {
                    long waitMs = Math.min(Math.min(leftMs, untilTimerMs), BatchSource.CHECK_INTERVAL_MS);
                    boolean _ = woken.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
                } else {
                    // The next poll sees what has changed before this call.
                    cursor.watch();
                }
            }
        }
    }

    /** Copies the batches out of the read cache, because the records of the response refer to them. */
    private Optional<Chunk> read(PartitionFetchCursor cursor, int bytesMax, Semaphore woken) {
        try (FetchBufferPool.Loan loan = cursors.buffers().loan()) {
            if (!(cursor.read(bytesMax, Integer.MAX_VALUE, loan) instanceof FetchReadResult.Batches read)) {
                return Optional.empty();
            }
            List<ByteBuffer> slices = read.aborted().emptiedIn(read.slices());
            int sizeBytes = slices.stream().mapToInt(ByteBuffer::remaining).sum();
            if (sizeBytes == 0) {
                // The cursor has passed empty batches, and may read on at once.
                woken.release();
                return Optional.empty();
            }
            ByteBuffer batches = ByteBuffer.allocate(sizeBytes);
            slices.forEach(slice -> batches.put(slice.duplicate()));
            cursor.countSent(sizeBytes);
            metrics.fetched(sizeBytes);
            return Optional.of(new Chunk(batches.flip(), cursor.logStartOffset(), cursor.limit()));
        }
    }
}
