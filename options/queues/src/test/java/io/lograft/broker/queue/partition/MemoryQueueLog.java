package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchRewriter;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** A log in memory, which tests fill, compact and cut. */
final class MemoryQueueLog implements QueuePartitionLogView {
    /** By last offset. */
    private final NavigableMap<Long, QueueRecordBatchView> batches = new TreeMap<>();

    private OffsetGaps gaps = OffsetGaps.NONE;

    long startOffset;
    long endOffset;

    /** The other offsets cannot be read yet. */
    LongPredicate isAtHand = offset -> true;

    @Override
    public void isolate(Isolation isolation) {
        // Tests mark the batches that are aborted.
    }

    @Override
    public long startOffset() {
        return startOffset;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public Optional<QueueRecordBatchView> batchAt(long offset) {
        return Optional.ofNullable(offset < startOffset || !isAtHand.test(offset) ? null : batches.ceilingEntry(offset))
                .map(Map.Entry::getValue);
    }

    @Override
    public OffsetGaps gaps() {
        return gaps;
    }

    void appendGap() {
        gaps = gaps.after(endOffset, 0, 1);
        put(QueueRecordBatchView.of(RecordBatch.at(BatchRewriter.filler(endOffset, gaps.floor() - 1, 0), 0)));
    }

    /** One batch with a record for each key; null stands for none. */
    void append(String... keys) {
        put(QueueRecordBatchView.of(batch(keys, index -> List.of(), Compression.NONE)));
    }

    void appendMany(int count, IntFunction<String> key) {
        for (int from = 0; from < count; from += 1_000) {
            append(IntStream.range(from, Math.min(count, from + 1_000))
                    .mapToObj(key)
                    .toArray(String[]::new));
        }
    }

    void appendDelayed(String key, String... deliverAt) {
        String[] keys = new String[deliverAt.length];
        Arrays.fill(keys, key);
        put(QueueRecordBatchView.of(batch(
                keys,
                index -> List.of(new RecordHeader(
                        QueueScanSettings.DELIVER_AT_HEADER, deliverAt[index].getBytes(StandardCharsets.UTF_8))),
                Compression.NONE)));
    }

    void appendCompressed(String... keys) {
        put(QueueRecordBatchView.of(batch(keys, index -> List.of(), Compression.GZIP)));
    }

    void appendAborted(String... keys) {
        put(QueueRecordBatchView.aborted(batch(keys, index -> List.of(), Compression.NONE)));
    }

    void appendMarker() {
        BatchBuilder builder = new BatchBuilder(1 << 10);
        builder.append(0, new byte[4], new byte[6]);
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.idempotent(Compression.NONE, 1, (short) 0, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE | BatchHeader.CONTROL_ATTRIBUTE)));
        batch.assign(endOffset, 0);
        put(QueueRecordBatchView.of(batch));
    }

    void appendEmpty(int offsetCount) {
        put(QueueRecordBatchView.of(
                RecordBatch.at(BatchRewriter.filler(endOffset, endOffset + offsetCount - 1, 0), 0)));
    }

    private RecordBatch batch(String[] keys, IntFunction<List<RecordHeader>> headers, Compression compression) {
        BatchBuilder builder = new BatchBuilder(1 << 24);
        for (int i = 0; i < keys.length; i++) {
            byte[] key = keys[i] == null ? null : keys[i].getBytes(StandardCharsets.UTF_8);
            builder.append(DrivenQueue.START_MS, key, new byte[] {1}, headers.apply(i));
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(compression)));
        batch.assign(endOffset, 0);
        return batch;
    }

    private void put(QueueRecordBatchView batch) {
        batches.put(batch.header().lastOffset(), batch);
        endOffset = Math.max(endOffset, batch.header().nextOffset());
    }

    void compactAway(long offset) {
        RecordBatch batch = RecordBatch.at(batchAt(offset).orElseThrow().bytes(), 0);
        BatchRewriter rewriter = new BatchRewriter();
        rewriter.begin(batch.header(), BatchRewriter.SAME_HORIZON);
        for (RecordCursor cursor = batch.records(); cursor.advance(); ) {
            if (cursor.record().offset() != offset) {
                rewriter.keep(cursor.record());
            }
        }
        put(QueueRecordBatchView.of(RecordBatch.at(rewriter.finish(), 0)));
    }

    /** Returns a batch's first record as a batch of its own from now on, as remote storage may. */
    void splitOff(long baseOffset) {
        RecordBatch part = batch(new String[1], index -> List.of(), Compression.NONE);
        part.assign(baseOffset, 0);
        put(QueueRecordBatchView.of(part));
    }

    void truncateTo(long offset) {
        batches.tailMap(offset).clear();
        endOffset = offset;
    }
}
