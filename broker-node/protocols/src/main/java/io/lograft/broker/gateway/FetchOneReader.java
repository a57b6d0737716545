package io.lograft.broker.gateway;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget.ConsumerMemory;
import io.lograft.broker.gateway.SimpleApiBackend.Limits;
import io.lograft.broker.gateway.SimpleApiBackend.Read;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.client.LograftException;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code FetchOne}, and with it the reads over HTTP. It asks the leader for the end of the partition, so that a
 * read sees every write that was acknowledged before it. Then it fetches little more than the response needs. Thread-safe.
 */
final class FetchOneReader implements AutoCloseable {
    /** How long a read waits for records that exist, even if its client does not want to wait. */
    private static final long ARRIVAL_MS_MAX = 5_000;
    /** How long a read that has records waits for each further chunk. */
    private static final long FILLING_MS_MAX = 200;
    /** Failures that last for less are normal during a failover, and give an empty response. */
    private static final long FAILOVER_MS = 3_000;

    private static final int FETCH_BYTES_MIN = 16 << 10;
    private static final int FETCHED_BYTES_MAX = 1 << 20;
    private static final int EXPECTED_RECORD_BYTES = 256;

    /** Asks the leader of a partition. It retries, and throws {@link LograftException} in the end. */
    interface Offsets {
        long logStart(TopicPartition partition);

        long end(TopicPartition partition, Isolation isolation);
    }

    private final Offsets offsets;
    private final BatchSource source;
    private final ForwardedRequestTracker forwarded;
    private final Clock clock;
    private final CountDownLatch stopping = new CountDownLatch(1);

    FetchOneReader(Offsets offsets, BatchSource source, ForwardedRequestTracker forwarded, Clock clock) {
        this.offsets = offsets;
        this.source = source;
        this.forwarded = forwarded;
        this.clock = clock;
    }

    Read read(TopicPartition partition, long offset, Limits limits, ConsumerMemory memory) {
        try {
            return new Call(partition, offset, limits, memory).run();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new LograftException(ErrorCode.UNAVAILABLE, "this broker is stopping", stopped);
        }
    }

    /** Makes waiting reads return soon. */
    @Override
    public void close() {
        stopping.countDown();
    }

    /** One read. Owned by: its thread. */
    private final class Call {
        private final TopicPartition partition;
        private final long offset;
        private final Limits limits;
        private final ConsumerMemory memory;
        private final FetchOneRecordCollector collected;
        private final long end;
        private final long startMs;

        /** Empty until this broker knows the topic. It never changes, so a read cannot reach a recreated topic. */
        private Optional<TopicId> topicId;

        /** The end offset that came with the last batches; negative until some have arrived. */
        private long replicaEnd = -1;

        private long fetchedBytes;

        /** Negative while it is not known. */
        private long logStart = -1;

        /** Null unless the attempts since the last batches have failed. */
        private LograftException failure;

        private long firstFailedMs;
        private long lastFailedMs;

        Call(TopicPartition partition, long offset, Limits limits, ConsumerMemory memory) {
            this.partition = partition;
            this.offset = offset;
            this.limits = limits;
            this.memory = memory;
            this.collected = new FetchOneRecordCollector(partition, offset, limits, memory);
            this.topicId = source.topicId(partition.topic());
            this.end = forwarded.lookUp(partition, () -> offsets.end(partition, limits.isolation()));
            this.startMs = clock.nowMs();
        }

        Read run() throws InterruptedException {
            // Batches bring the log start with them, but none are expected at the end.
            if (offset >= end) {
                logStart = offsets.logStart(partition);
                checkRange();
            }
            awaitFirstRecords();
            if (collected.records().isEmpty()) {
                return withoutRecords();
            }
            fill();
            return result(0);
        }

        private void checkRange() {
            // An offset behind the start of an open transaction exists, and its reader waits for that transaction.
            long lastOffset = offset <= end ? end : offsets.end(partition, Isolation.UNCOMMITTED);
            if (offset < logStart || offset > lastOffset) {
                String range =
                        "partition " + partition + " has offsets " + logStart + " to " + lastOffset + ", not " + offset;
                throw new LograftException(new Failure(ErrorCode.OFFSET_OUT_OF_RANGE, range)
                        .withDetail(Failure.LOG_START_OFFSET, logStart)
                        .withDetail(Failure.END_OFFSET, end));
            }
        }

        private void awaitFirstRecords() throws InterruptedException {
            int bytesMax =
                    Math.clamp((long) limits.recordsMax() * EXPECTED_RECORD_BYTES, FETCH_BYTES_MIN, FETCHED_BYTES_MAX);
            for (int failures = 0; collected.records().isEmpty() && timeLeftMs() > 0; ) {
                if (!tryFetchFirst(bytesMax)) {
                    long pauseMs = Math.min(Backoff.REQUESTS.delayMs(++failures), timeLeftMs());
                    boolean _ = stopping.await(pauseMs, TimeUnit.MILLISECONDS);
                }
            }
        }

        /** Nothing but markers and aborted records may be left, and then only the client's own wait counts. */
        private long timeLeftMs() {
            boolean expectsRecords = collected.nextOffset() < end && !hasStorageFailed();
            long waitMs = Math.max(limits.waitMsMax(), expectsRecords ? ARRIVAL_MS_MAX : 0);
            return leftUntilMs(startMs + waitMs);
        }

        private long leftUntilMs(long deadlineMs) {
            return stopping.getCount() == 0 ? 0 : deadlineMs - clock.nowMs();
        }

        private boolean hasStorageFailed() {
            return failure != null
                    && (failure.code() == ErrorCode.STORAGE_ERROR
                            || failure.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
        }

        /** Returns false if the attempt has failed, and a later one may not. */
        private boolean tryFetchFirst(int bytesMax) throws InterruptedException {
            checkTopic();
            Optional<BatchSource.Chunk> chunk;
            try {
                chunk = source.fetch(next(bytesMax), this::timeLeftMs);
            } catch (LograftException failed) {
                recordFailure(failed);
                return false;
            }
            if (chunk.isEmpty()) {
                return true;
            }
            failure = null;
            logStart = Math.max(logStart, chunk.get().logStartOffset());
            if (offset < logStart && replicaEnd < 0) {
                // A replica moves a reader past an expired gap, but this client has asked for an offset in it.
                checkRange();
            }
            return collect(chunk.get());
        }

        /** Ends the read if its topic has been deleted, whether or not another has the name now. */
        private void checkTopic() {
            Optional<TopicId> current = source.topicId(partition.topic());
            if (topicId.isPresent() && !topicId.equals(current)) {
                throw new LograftException(
                        ErrorCode.UNKNOWN_TOPIC, "topic '" + partition.topic() + "' was deleted during the read");
            }
            topicId = current;
        }

        private void recordFailure(LograftException failed) {
            checkTopic();
            if (failed.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                logStart = offsets.logStart(partition);
                checkRange();
            }
            if (!failed.code().isRetriable() || failed.code() == ErrorCode.RECORDS_DAMAGED) {
                throw failed;
            }
            lastFailedMs = clock.nowMs();
            firstFailedMs = failure == null ? lastFailedMs : firstFailedMs;
            failure = failed;
        }

        private BatchSource.Request next(int bytesMax) {
            TopicId id = topicId.orElseThrow(
                    () -> new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + partition.topic() + "'"));
            return new BatchSource.Request(
                    new PartitionId(id, partition.partition()),
                    collected.nextOffset(),
                    limits.isolation(),
                    bytesMax,
                    memory.tenant());
        }

        /** Returns false if the collector has stopped before it was full. */
        private boolean collect(BatchSource.Chunk chunk) {
            replicaEnd = chunk.endOffset();
            fetchedBytes += chunk.batches().remaining();
            try {
                return collected.add(chunk.batches());
            } catch (LograftException unreadable) {
                if (collected.records().isEmpty()) {
                    throw unreadable;
                }
                return false;
            }
        }

        /** Adds the records that follow. A failure only ends the response, because the client's next read meets it. */
        private void fill() throws InterruptedException {
            boolean mayContinue = true;
            while (mayContinue
                    && !collected.isFull()
                    && collected.nextOffset() < replicaEnd
                    && fetchedBytes < FETCHED_BYTES_MAX) {
                int count = collected.records().size();
                long missingBytes = (limits.recordsMax() - count) * collected.sizeBytes() / count;
                int bytesMax = (int) Math.min(missingBytes + FETCH_BYTES_MIN, FETCHED_BYTES_MAX - fetchedBytes);
                long deadlineMs = clock.nowMs() + FILLING_MS_MAX;
                try {
                    mayContinue = source.fetch(next(bytesMax), () -> leftUntilMs(deadlineMs))
                            .map(this::collect)
                            .orElse(false);
                } catch (LograftException failed) {
                    mayContinue = false;
                }
            }
        }

        private Read withoutRecords() {
            checkTopic();
            boolean keepsFailing = failure != null
                    && lastFailedMs - firstFailedMs >= FAILOVER_MS
                    && clock.nowMs() - lastFailedMs < FAILOVER_MS;
            if (keepsFailing || hasStorageFailed()) {
                forwarded.readFails(partition, failure);
                throw failure;
            }
            if (memory.refusal().isPresent()) {
                throw new LograftException(memory.refusal().get());
            }
            if (logStart < 0) {
                logStart = offsets.logStart(partition);
                checkRange();
            }
            return result(collected.nextOffset());
        }

        private Read result(long nextOffset) {
            return new Read(collected.records(), Math.max(end, replicaEnd), logStart, nextOffset);
        }
    }
}
