package io.lograft.broker.coordinator;

import com.google.protobuf.ByteString;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Appends a coordinator's records to its partition of the internal topic. One batch is in flight at a time, and later
 * records go into the next batches. A batch that was certainly not appended is retried. If the outcome is unknown, the
 * {@link CoordinatorShard} that runs the coordinator for this partition is notified, and must reload its state from the
 * log.
 *
 * <p>Owned by: the shard's loop.
 */
final class CoordinatorLogWriter {
    private static final int BATCH_BYTES = 256 << 10;

    /** Well below the largest message between brokers. */
    private static final int WHOLE_BATCH_BYTES_MAX = 12 << 20;

    private static final long COMMIT_TIMEOUT_MS = 5_000;
    private static final long RETRY_BACKOFF_MS = 50;
    /** The shard is notified after appends have failed for this long; clients time out soon afterwards. */
    private static final long STUCK_AFTER_MS = 2_000;

    private static final long NEVER = Long.MIN_VALUE;

    private final CoordinatorLogAccess partition;
    private final CoordinatorLoop loop;
    private final Runnable committed;
    private final BiConsumer<ErrorCode, String> inDoubt;
    private final BiConsumer<ErrorCode, String> stuck;
    private final BatchBuilder builder = new BatchBuilder(BATCH_BYTES);
    private final Deque<byte[]> closed = new ArrayDeque<>();
    private long closedBytes;
    private long lastBatch;
    private long committedBatches;
    private boolean isInFlight;
    /** When the in-flight batch was first refused, or {@link #NEVER}. */
    private long refusedSinceMs = NEVER;

    /** The leader epoch in which the owner decides; its records must not get into the log in another one. */
    private ProduceOptions options = ProduceOptions.of(RequiredAcks.ALL, COMMIT_TIMEOUT_MS, -1);

    /** Counts abandonments, so that the outcome of an append from before one is ignored. */
    private long generation;

    /** Creates a writer; {@code stuck} is called repeatedly, with the reason, while nothing can be appended. */
    CoordinatorLogWriter(
            CoordinatorLogAccess partition,
            CoordinatorLoop loop,
            Runnable committed,
            BiConsumer<ErrorCode, String> inDoubt,
            BiConsumer<ErrorCode, String> stuck) {
        this.partition = partition;
        this.loop = loop;
        this.committed = committed;
        this.inDoubt = inDoubt;
        this.stuck = stuck;
    }

    /** Sets the leader epoch for all further appends. */
    void begin(int epoch) {
        options = ProduceOptions.of(RequiredAcks.ALL, COMMIT_TIMEOUT_MS, epoch);
    }

    /** Puts records into the next batches; {@link #send} has them sent. */
    void append(List<CoordinatorRecord> records) {
        records.forEach(record -> append(record, builder));
    }

    /**
     * Adds records to be written to the coordinator's log, like {@link #append(List)}, but keeps them all in one batch.
     */
    void appendAtomically(List<CoordinatorRecord> records) {
        long bytes = BatchHeader.SIZE_BYTES
                + records.stream().mapToLong(CoordinatorLogWriter::sizeBytesMax).sum();
        if ((builder.isEmpty() ? 0 : builder.sizeBytes()) + bytes <= BATCH_BYTES) {
            append(records);
            return;
        }
        if (!builder.isEmpty()) {
            closeBatch(builder);
        }
        BatchBuilder own = new BatchBuilder(WHOLE_BATCH_BYTES_MAX);
        records.forEach(record -> append(record, own));
        closeBatch(own);
    }

    private static long sizeBytesMax(CoordinatorRecord record) {
        return BatchBuilder.recordSizeBytesMax(
                record.key().size()
                        + (long) record.value().map(ByteString::size).orElse(0),
                0,
                0);
    }

    private void append(CoordinatorRecord record, BatchBuilder batch) {
        long timeMs = loop.clock().wallMs();
        byte[] key = record.key().toByteArray();
        byte[] value = record.value().map(ByteString::toByteArray).orElse(null);
        if (!batch.append(timeMs, key, value)) {
            closeBatch(batch);
            batch.append(timeMs, key, value);
        }
    }

    private void closeBatch(BatchBuilder open) {
        byte[] batch = open.build(BatchOptions.plain(Compression.NONE));
        closed.addLast(batch);
        closedBytes += batch.length;
        open.reset();
        lastBatch++;
    }

    /** Number of the batch that the last record is in. */
    long lastBatch() {
        return builder.isEmpty() ? lastBatch : lastBatch + 1;
    }

    /** Batches up to this number are committed. */
    long committedBatches() {
        return committedBatches;
    }

    /** Returns the size of the batches queued behind the one in flight. */
    long waitingBytes() {
        return closedBytes + (builder.isEmpty() ? 0 : builder.sizeBytes());
    }

    /** Sends the next batch, unless one is in flight. */
    void send() {
        if (isInFlight) {
            return;
        }
        if (closed.isEmpty() && !builder.isEmpty()) {
            closeBatch(builder);
        }
        if (!closed.isEmpty()) {
            isInFlight = true;
            byte[] batch = closed.pollFirst();
            closedBytes -= batch.length;
            produce(batch);
        }
    }

    private void produce(byte[] batch) {
        long batchGeneration = generation;
        // The partition writes offset and epoch into its bytes; a batch that is sent again needs its own.
        ByteBuffer bytes = ByteBuffer.wrap(batch.clone());
        ProduceBatchRequest work = new ProduceBatchRequest(
                bytes,
                BatchHeader.read(bytes, 0),
                options,
                ReplicaEvent.Produced.AT_LOG_END,
                System.nanoTime(),
                (outcome, timeMs) -> loop.execute(() -> ended(batchGeneration, batch, outcome)),
                () -> {});
        if (!partition.produce(work)) {
            loop.schedule(RETRY_BACKOFF_MS, () -> retry(batchGeneration, batch));
        }
    }

    private void retry(long batchGeneration, byte[] batch) {
        if (generation == batchGeneration) {
            produce(batch);
        }
    }

    private void ended(long batchGeneration, byte[] batch, ProduceOutcome outcome) {
        if (generation != batchGeneration) {
            return;
        }
        switch (outcome) {
            case ProduceOutcome.Acknowledged acknowledged -> {
                isInFlight = false;
                refusedSinceMs = NEVER;
                committedBatches++;
                committed.run();
            }
            case ProduceOutcome.Refused refused -> {
                if (wasNotAppended(refused.code())) {
                    loop.schedule(RETRY_BACKOFF_MS, () -> retry(batchGeneration, batch));
                    noteRefusal(refused);
                } else {
                    inDoubt.accept(refused.code(), refused.message());
                }
            }
        }
    }

    private void noteRefusal(ProduceOutcome.Refused refused) {
        long nowMs = loop.clock().nowMs();
        if (refusedSinceMs == NEVER) {
            refusedSinceMs = nowMs;
        } else if (nowMs - refusedSinceMs >= STUCK_AFTER_MS) {
            stuck.accept(refused.code(), refused.message());
        }
    }

    private static boolean wasNotAppended(ErrorCode code) {
        return code == ErrorCode.NOT_ENOUGH_REPLICAS || code == ErrorCode.BUSY || code == ErrorCode.DISK_FULL;
    }

    /** Forgets everything that is not committed. */
    void abandon() {
        generation++;
        builder.reset();
        closed.clear();
        closedBytes = 0;
        lastBatch = committedBatches;
        isInFlight = false;
        refusedSinceMs = NEVER;
    }
}
