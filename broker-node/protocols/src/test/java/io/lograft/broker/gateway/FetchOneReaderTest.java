package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.gateway.SimpleApiBackend.Read;
import io.lograft.broker.gateway.read.BatchSource;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogRecord;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchRewriter;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reads a partition that is a list of batches. Time passes only when a fetch waits or fails. */
final class FetchOneReaderTest {
    private final BrokerResourcePools budgets = BrokerResourcePools.ofHeap(128 << 20);
    private final Partition log = new Partition();
    private final FetchOneReader reader =
            new FetchOneReader(log, log, new ForwardedRequestTracker(new UnservedRequestTracker(() -> 0)), log);

    @Test
    void aReadTakesOneLookupAndFetchesLittleMoreThanItReturns() {
        log.append(100, 50, 200, Compression.NONE);

        Read read = read(120, 500, 0);

        assertOffsets(read, 120, 620);
        assertThat(read.highWatermark()).isEqualTo(5_000);
        assertThat(read.records().getFirst().getValue().size()).isEqualTo(200);
        assertThat(log.lookupCount).isOne();
        assertThat(log.fetchCount).isOne();
        assertThat(log.fetchedBytes).isLessThan(500 * 300);
    }

    @Test
    void largerRecordsTakeOneMoreFetch() {
        log.append(200, 5, 2_000, Compression.NONE);

        assertOffsets(read(0, 300, 0), 0, 300);
        assertThat(log.fetchCount).isEqualTo(2);
    }

    @Test
    void aResponseEndsAtItsSizeButHasOneRecordOfAnySize() {
        log.append(1, 1, 5 << 20, Compression.GZIP);
        log.append(1, 4, 1 << 20, Compression.GZIP);

        assertOffsets(read(0, 10, 0), 0, 1);
        assertOffsets(read(1, 10, 0), 1, 3);
    }

    @Test
    void markersAndAbortedRecordsAreSkippedWithoutAWait() {
        log.append(BatchRewriter.filler(0, 4, 0));
        log.append(new TransactionMarker(1, (short) 0, TransactionMarker.Outcome.ABORT, 0).toBatch(0));

        assertThat(read(2, 10, 0)).isEqualTo(new Read(List.of(), 6, 0, 6));
        assertThat(log.nowMs).isZero();
    }

    @Test
    void atTheEndOnlyAClientThatWantsToWaitCausesAFetch() {
        log.append(1, 3, 1, Compression.NONE);
        log.logStart = 1;

        assertThat(read(3, 10, 0)).isEqualTo(new Read(List.of(), 3, 1, 3));
        assertThat(log.fetchCount).isZero();
        assertThat(read(3, 10, 700)).isEqualTo(new Read(List.of(), 3, 1, 3));
        assertThat(log.nowMs).isEqualTo(700);
    }

    @Test
    void anOffsetOutsideTheLogIsRefusedWithBothBounds() {
        log.append(3, 2, 1, Compression.NONE);
        log.logStart = 2;
        for (long offset : new long[] {1, 7}) {
            Failure refusal = failureAt(offset);
            assertThat(refusal.message()).isEqualTo("partition t-0 has offsets 2 to 6, not " + offset);
            assertThat(refusal.detail(Failure.LOG_START_OFFSET)).contains("2");
            assertThat(refusal.detail(Failure.END_OFFSET)).contains("6");
        }
        log.fail(ErrorCode.OFFSET_OUT_OF_RANGE, attempt -> true);
        assertThat(failureAt(1).detail(Failure.LOG_START_OFFSET)).contains("2");
    }

    @Test
    void aChangeOfLeaderIsWaitedForAndALastingFailureIsReported() {
        log.append(1, 2, 1, Compression.NONE);
        log.fail(ErrorCode.NOT_LEADER, attempt -> attempt == 1);
        assertOffsets(read(0, 10, 0), 0, 2);

        log.fail(ErrorCode.NOT_LEADER, attempt -> true);
        assertThat(read(2, 10, 1_000).records()).isEmpty();
        assertThat(failureAt(0).code()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void aFailureOfTheStorageIsReportedAtOnce() {
        log.append(1, 2, 1, Compression.NONE);
        for (ErrorCode code : List.of(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, ErrorCode.RECORDS_DAMAGED)) {
            log.fail(code, attempt -> true);
            assertThat(failureAt(0).code()).isEqualTo(code);
            assertThat(log.fetchCount).isOne();
        }
    }

    @Test
    void aBatchThatFailsItsChecksumEndsAResponseAndFailsTheNext() {
        log.append(3, 2, 10, Compression.NONE);
        ByteBuffer second = log.batches.get(1).bytes();
        second.put(second.limit() - 3, (byte) 1);

        assertOffsets(read(0, 10, 0), 0, 2);
        assertThat(failureAt(2).code()).isEqualTo(ErrorCode.CORRUPT_BATCH);
    }

    @Test
    void withoutMemoryAReadIsRefusedAndKeepsNone() {
        log.append(1, 2, 10, Compression.NONE);
        log.fetchMs = 3_000;
        budgets.reading().lease(Tenant.at("elsewhere")).take(budgets.reading().size());

        assertThat(failureAt(0).message()).contains("no memory");
        assertThat(budgets.reading().held()).isEqualTo(budgets.reading().size());
    }

    @Test
    void aLongPollKeepsNoChunkThatHadOnlyMarkers() {
        log.append(new TransactionMarker(1, (short) 0, TransactionMarker.Outcome.ABORT, 0).toBatch(0));
        log.whileWaiting = () -> {
            System.gc();
            assertThat(log.lastChunk.refersTo(null)).isTrue();
        };

        assertThat(read(0, 10, 1_000).records()).isEmpty();
        assertThat(log.fetchCount).isEqualTo(2);
    }

    @Test
    void aLongPollFailsAtOnceWhenItsTopicIsDeletedOrRecreated() {
        for (Optional<TopicId> next : List.of(Optional.of(new TopicId(2, 2)), Optional.<TopicId>empty())) {
            log.fetchCount = 0;
            log.whileWaiting = () -> {
                log.topicId = next;
                throw new LograftException(ErrorCode.NOT_LEADER, "the replica is gone");
            };

            assertThat(catchThrowableOfType(LograftException.class, () -> read(0, 10, 60_000))
                            .code())
                    .isEqualTo(ErrorCode.UNKNOWN_TOPIC);
            assertThat(log.fetchCount).isOne();
        }
    }

    private Read read(long offset, int recordsMax, long waitMs) {
        try (var memory = new EmbeddedConsumerMemoryBudget(budgets).open(Tenant.UNKNOWN)) {
            var limits = new SimpleApiBackend.Limits(recordsMax, 3 << 20, waitMs, Isolation.COMMITTED);
            return reader.read(new TopicPartition("t", 0), offset, limits, memory);
        }
    }

    private Failure failureAt(long offset) {
        return catchThrowableOfType(LograftException.class, () -> read(offset, 10, 0))
                .failure();
    }

    private static void assertOffsets(Read read, long from, long to) {
        assertThat(read.records().stream().map(LogRecord::getOffset).toList())
                .isEqualTo(LongStream.range(from, to).boxed().toList());
    }

    private static final class Partition implements FetchOneReader.Offsets, BatchSource, Clock {
        private final List<RecordBatch> batches = new ArrayList<>();
        private long logStart;
        private long end;
        private long nowMs;
        private long fetchMs;
        private int lookupCount;
        private int fetchCount;
        private long fetchedBytes;
        private Optional<TopicId> topicId = Optional.of(new TopicId(1, 1));
        private Runnable whileWaiting = () -> {};
        private WeakReference<byte[]> lastChunk;
        private ErrorCode failure;
        private IntPredicate failingAttempts = attempt -> false;

        void append(int batchCount, int recordCount, int valueBytes, Compression codec) {
            for (int batch = 0; batch < batchCount; batch++) {
                BatchBuilder builder = new BatchBuilder(8 << 20);
                for (int record = 0; record < recordCount; record++) {
                    builder.append(1_000, null, new byte[valueBytes]);
                }
                append(ByteBuffer.wrap(builder.build(BatchOptions.plain(codec))));
            }
        }

        void append(ByteBuffer bytes) {
            RecordBatch batch = RecordBatch.at(bytes, 0);
            batch.assign(end, 0);
            batches.add(batch);
            end = batch.nextOffset();
        }

        void fail(ErrorCode code, IntPredicate attempts) {
            failure = code;
            failingAttempts = attempts;
            fetchCount = 0;
        }

        @Override
        public Optional<Chunk> fetch(Request request, LongSupplier timeLeftMs) {
            nowMs += fetchMs;
            if (failingAttempts.test(++fetchCount)) {
                nowMs += 1_700;
                throw new LograftException(failure, "planted");
            }
            ByteArrayOutputStream chunk = new ByteArrayOutputStream();
            for (RecordBatch batch : batches) {
                if (chunk.size() > 0 && chunk.size() + batch.sizeBytes() > request.bytesMax()) {
                    break;
                }
                if (batch.lastOffset() >= request.offset()) {
                    chunk.write(batch.bytes().array(), batch.bytes().arrayOffset(), batch.sizeBytes());
                }
            }
            fetchedBytes += chunk.size();
            if (chunk.size() == 0) {
                whileWaiting.run();
                nowMs += timeLeftMs.getAsLong();
                return Optional.empty();
            }
            byte[] bytes = chunk.toByteArray();
            lastChunk = new WeakReference<>(bytes);
            return Optional.of(new Chunk(ByteBuffer.wrap(bytes), logStart, end));
        }

        @Override
        public Optional<TopicId> topicId(String name) {
            return topicId;
        }

        @Override
        public long logStart(TopicPartition partition) {
            lookupCount++;
            return logStart;
        }

        @Override
        public long end(TopicPartition partition, Isolation isolation) {
            lookupCount++;
            return end;
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    }
}
