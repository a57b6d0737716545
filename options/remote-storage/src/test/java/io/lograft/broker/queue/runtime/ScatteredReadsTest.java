package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.model.Isolation;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What queues, consumers and searches download if they jump around. The topic is five times the cache of chunks. */
@Tag("slow")
final class ScatteredReadsTest {
    private static final int COUNT = 3_000;
    private static final int VALUE_BYTES = 4_000;
    private static final long DAY_MS = 86_400_000;
    private static final long TOPIC_BYTES = (long) COUNT * VALUE_BYTES;

    /** The manifest, its pages, and one request for each chunk and each index. */
    private static final int REQUESTS_IN_ORDER_MAX = 26;

    private final TieredBroker broker = new TieredBroker(
            Long.MAX_VALUE,
            2 << 20,
            "remote.storage.enable=true",
            "local.retention.bytes=1",
            "remote.upload.interval.ms=1000");
    private final List<Long> inOrder = TieredBroker.range(0, COUNT);
    private final List<Long> shuffled = new ArrayList<>(inOrder);
    private CachingQueueLog log;

    private record Cost(long bytes, long requests) {}

    private void upload(int batchRecords) {
        for (long offset = broker.log().logEndOffset(); broker.log().logStartOffset() < COUNT; ) {
            BatchBuilder builder = new BatchBuilder(1 << 20);
            for (int i = 0; i < batchRecords; i++, offset++) {
                builder.append(timestampMs(offset), null, value(offset));
            }
            broker.write(ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE))));
            if (offset >= COUNT && offset % 300 == 0) {
                broker.pass(10_000);
            }
        }
        Collections.shuffle(shuffled, new Random(1));
        BrokerQueueService.Local local =
                new BrokerQueueService.Local(null, broker.reader(), broker.offsets(), null, 1 << 20);
        QueueContext context =
                new QueueContext(broker::image, local, null, null, new QueueMemoryBudget(1 << 20), null, null);
        log = new CachingQueueLog(context, broker.replica(), 0, broker.replica().loop(), () -> {});
    }

    /** The first records are much older than the others, so that retention can end within an object. */
    private static long timestampMs(long offset) {
        return TieredBroker.BEGIN_MS + offset - (offset < 90 ? 10 * DAY_MS : 0);
    }

    private static byte[] value(long offset) {
        return ByteBuffer.allocate(VALUE_BYTES).putLong(offset).array();
    }

    private Cost costOf(Runnable reads) {
        Cost before = new Cost(broker.store.downloadedBytes, broker.gets());
        reads.run();
        return new Cost(broker.store.downloadedBytes - before.bytes(), broker.gets() - before.requests());
    }

    /** A download may have to wait until the chunks of earlier reads are unpinned. */
    private Optional<QueueRecordBatchView> read(long offset) {
        Optional<QueueRecordBatchView> batch = log.batchAt(offset);
        for (int step = 0; step < 100 && batch.isEmpty() && log.blockedReason().isEmpty(); step++) {
            broker.pass(step == 0 ? 0 : 250);
            batch = log.batchAt(offset);
        }
        return batch;
    }

    private void deliver(List<Long> offsets) {
        for (long offset : offsets) {
            QueueRecordBatchView batch = read(offset).orElseThrow();
            DecodedRecord record = batch.records(Set.of(offset)).get(offset);
            assertThat(RecordBatch.at(batch.bytes(), 0).verifyCrc()).isTrue();
            assertThat(batch.count()).isEqualTo(batch.header().lastOffsetDelta() + 1);
            assertThat(record.timestampMs()).isEqualTo(timestampMs(offset));
            assertThat(record.valueBuffer()).isEqualTo(ByteBuffer.wrap(value(offset)));
        }
    }

    private FetchReadResult.Batches fetch(PartitionFetchCursor cursor, int bytesMax) {
        for (int step = 0; step < 100; step++) {
            if (cursor.poll()) {
                FetchReadResult.Batches batches = cursor.read(
                                bytesMax,
                                Integer.MAX_VALUE,
                                FetchBufferPool.unpooled().loan())
                        .batchesOrNone();
                if (batches.sizeBytes() > 0) {
                    return batches;
                }
            }
            broker.pass(step < 3 ? 0 : 250);
        }
        throw new AssertionError("no batches: " + cursor.state().refusal());
    }

    private RecordBatch seek(long offset) {
        try (PartitionFetchCursor cursor = broker.open(offset)) {
            ByteBuffer slice = fetch(cursor, 1).slices().getFirst();
            return RecordBatch.at(slice, slice.position());
        }
    }

    private void consumeAll(int bytesMax) {
        try (PartitionFetchCursor cursor = broker.open(0)) {
            for (long bytes = 0; bytes < TOPIC_BYTES; ) {
                bytes += fetch(cursor, bytesMax).sizeBytes();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30, 150})
    void aQueueDownloadsLittleMoreThanTheRecordsThatBecomeDue(int batchRecords) {
        upload(batchRecords);

        Cost scan = costOf(() -> deliver(inOrder));
        log.close();
        Cost due = costOf(() -> {
            for (long offset : shuffled) {
                deliver(List.of(offset));
                // A larger topic would not fit into the queue's own cache either.
                log.close();
            }
        });

        assertThat(scan.requests()).isLessThanOrEqualTo(REQUESTS_IN_ORDER_MAX);
        assertThat(scan.bytes() + due.bytes()).isLessThan(4 * TOPIC_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 300, 500, 750})
    void neighboursAmongTheDueRecordsCostNoWholeChunk(int dueTogether) {
        upload(30);

        Cost due = costOf(() -> {
            for (int first = 0; first < COUNT; first += dueTogether) {
                deliver(shuffled.subList(first, first + dueTogether).stream()
                        .sorted()
                        .toList());
                log.close();
            }
        });

        assertThat(due.bytes()).isLessThan(5 * TOPIC_BYTES);
    }

    @Test
    void retriesOfEveryThirdRecordShareTheirRequests() {
        upload(30);
        deliver(shuffled.subList(0, 200));
        log.close();

        Cost retries = costOf(
                () -> deliver(inOrder.stream().filter(offset -> offset % 3 == 0).toList()));

        assertThat(retries.requests()).isLessThanOrEqualTo(REQUESTS_IN_ORDER_MAX);
    }

    @Test
    void aConsumerThatSeeksDownloadsLittleMoreThanItsBatches() {
        upload(1);

        Cost seeks = costOf(() ->
                shuffled.forEach(offset -> assertThat(seek(offset).baseOffset()).isEqualTo(offset)));

        assertThat(seeks.bytes()).isLessThan(3 * TOPIC_BYTES);
    }

    @Test
    void aConsumerGetsBatchesAsTheyWereWrittenAlsoAfterAQueue() {
        upload(30);

        for (long offset : shuffled.subList(0, 200)) {
            deliver(List.of(offset));
            RecordBatch batch = seek(offset);

            assertThat(batch.baseOffset()).isEqualTo(offset / 30 * 30);
            assertThat(batch.recordCount()).isEqualTo(30);
        }
    }

    @Test
    void aPartOfAnAbortedBatchHasNoRecordsForAQueueOfCommittedOnes() {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        TieredBroker.range(0, 29).forEach(offset -> builder.append(timestampMs(offset), null, value(offset)));
        append(ByteBuffer.wrap(builder.build(BatchOptions.idempotent(Compression.NONE, 9, (short) 0, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE))));
        append(new TransactionMarker(9, (short) 0, TransactionMarker.Outcome.ABORT, 1).toBatch(TieredBroker.BEGIN_MS));
        upload(30);
        deliver(inOrder.subList(30, COUNT));
        log.isolate(Isolation.COMMITTED);

        QueueRecordBatchView part = read(10).orElseThrow();

        assertThat(part.header().baseOffset()).isEqualTo(10);
        assertThat(part.count()).isZero();
        deliver(List.of(40L));
    }

    /** Skips the leader's question to the transaction's coordinator. */
    private void append(ByteBuffer batch) {
        broker.await(broker.replica()
                .storage()
                .withLog((local, highWatermark) -> local.appendAsLeader(batch, 0, broker.wallMs())));
    }

    @Test
    void aStreamThatEndsBeforeItReadsItsRangeDelaysNoOtherReader() {
        upload(1);
        deliver(inOrder);
        int bytesMax = 100_000;
        try (PartitionFetchCursor leaving = broker.open(10)) {
            leaving.poll();
            leaving.read(bytesMax, Integer.MAX_VALUE, FetchBufferPool.unpooled().loan());
            broker.settle();
        }
        long startMs = broker.nowMs();

        try (PartitionFetchCursor next = broker.open(100)) {
            fetch(next, bytesMax);
        }

        assertThat(broker.nowMs() - startMs).isLessThan(1_000);
    }

    @Test
    void searchesByTimeDownloadEachChunkOnlyOnce() {
        upload(1);

        Cost searches = costOf(() -> shuffled.subList(0, 500)
                .forEach(offset -> assertThat(
                                broker.offset(new OffsetLookupQuery.Position.AtOrAfter(timestampMs(offset))))
                        .isEqualTo(offset)));

        assertThat(searches.bytes()).isLessThan(2 * TOPIC_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void readingInOrderTakesFewRequestsAlsoAfterJumps(int bytesMax) {
        upload(1);
        assertThat(costOf(() -> consumeAll(bytesMax)).requests()).isLessThanOrEqualTo(REQUESTS_IN_ORDER_MAX);
        deliver(shuffled.subList(0, 200));
        log.close();

        for (Cost again : List.of(costOf(() -> consumeAll(bytesMax)), costOf(() -> deliver(inOrder)))) {
            assertThat(again.requests()).isLessThanOrEqualTo(REQUESTS_IN_ORDER_MAX);
            assertThat(again.bytes()).isLessThan(TOPIC_BYTES * 12 / 10);
        }
    }

    @Test
    void recordsAreFoundAfterRetentionHasReplacedTheirObject() {
        upload(1);
        deliver(inOrder);
        String former = broker.objects().getFirst().key();
        log.close();

        broker.cleanUpBy(CleanupConfig.withoutHolds(
                true, false, new RetentionConfig(10 * DAY_MS, -1), CompactionConfig.DEFAULTS));
        broker.clockAheadMs = 5 * DAY_MS;
        broker.assertSwept();

        assertThat(broker.store.objects).doesNotContainKey(former);
        deliver(List.of(200L, 150L));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void aDamagedPieceIsNotDelivered(int batchRecords) {
        upload(batchRecords);
        deliver(inOrder);
        // The base offset of the first batch, which the batch's own checksum leaves out.
        broker.store.objects.get(broker.objects().getFirst().key())[7] ^= 1;
        log.close();

        assertThat(read(1)).as("an intact piece of the same chunk").isPresent();
        assertThat(read(0)).isEmpty();
        assertThat(log.blockedReason()).startsWith("the log cannot be read").contains("is damaged");
    }
}
