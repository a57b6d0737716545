package io.lograft.broker.mirror;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordHeader;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** One partition of a Kafka, as a {@code read_committed} fetch sees it, with the ways in which it loses records. */
public final class ModelSource {
    private static final long PRODUCER = 77;

    private final List<RecordBatch> log = new ArrayList<>();
    private final Map<Long, Long> abortedFirstToMarker = new TreeMap<>();
    private final SortedMap<Long, String> visible = new TreeMap<>();
    private final Map<Long, String> open = new TreeMap<>();
    private final SortedMap<Integer, Long> epochStarts = new TreeMap<>(Map.of(0, 0L));
    private long start;
    private long end;
    private long openOffset = -1;
    private int serial;

    public ModelSource(long start) {
        this.start = start;
        this.end = start;
    }

    public void write(int count, Compression codec) {
        append(count, BatchOptions.idempotent(codec, 5, (short) 0, 0), visible);
    }

    public void writeInTransaction(int count) {
        openOffset = openOffset < 0 ? end : openOffset;
        append(
                count,
                BatchOptions.idempotent(Compression.NONE, PRODUCER, (short) 0, 0)
                        .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE),
                open);
    }

    private void append(int count, BatchOptions options, Map<Long, String> values) {
        BatchBuilder builder = new BatchBuilder(Integer.MAX_VALUE);
        for (int i = 0; i < count; i++) {
            RecordHeader id = new RecordHeader("id", Integer.toString(serial).getBytes(StandardCharsets.UTF_8));
            String value = "value " + serial++;
            builder.append(1_000, new byte[] {1}, value.getBytes(StandardCharsets.UTF_8), List.of(id));
            values.put(end + i, value);
        }
        add(RecordBatch.of(builder.build(options)));
    }

    void add(RecordBatch batch) {
        batch.assign(end, epochStarts.lastKey());
        log.add(batch);
        end = batch.nextOffset();
    }

    public void endTransaction(TransactionMarker.Outcome outcome) {
        if (openOffset < 0) {
            return;
        }
        if (outcome == TransactionMarker.Outcome.COMMIT) {
            visible.putAll(open);
        } else {
            abortedFirstToMarker.put(openOffset, end);
        }
        add(RecordBatch.at(new TransactionMarker(PRODUCER, (short) 0, outcome, 0).toBatch(1_000), 0));
        open.clear();
        openOffset = -1;
    }

    /** Removes a plain batch, as compaction does. It never takes the last one below the stable offset. */
    void compact(Random random) {
        compact(random.nextInt(Math.max(1, log.size())));
    }

    void compact(int index) {
        if (index + 1 < log.size()
                && log.get(index + 1).nextOffset() <= stableOffset()
                && !log.get(index).header().isTransactional()) {
            RecordBatch removed = log.remove(index);
            visible.subMap(removed.baseOffset(), removed.nextOffset()).clear();
        }
    }

    public void deleteBelow(long offset) {
        start = Math.max(start, Math.min(offset, stableOffset()));
        log.removeIf(batch -> batch.nextOffset() <= start);
        visible.headMap(start).clear();
    }

    public void electLeader() {
        epochStarts.put(epochStarts.lastKey() + 1, end);
    }

    /** An unclean election, whose leader lacks the last batches. */
    void lose(int batchCount) {
        for (int i = 0; i < batchCount; i++) {
            end = log.removeLast().baseOffset();
        }
        visible.tailMap(end).clear();
        electLeader();
    }

    /** Up to so many batches, and the beginning of the next. */
    public MirrorFetchResult fetch(MirrorPartitionCore.FetchPosition place, int batchCount) {
        if (place.offset() < start) {
            return new MirrorFetchResult.OutOfRange(start);
        }
        long epochEnd = epochStarts.getOrDefault(place.lastEpoch() + 1, end);
        if (place.lastEpoch() >= 0 && epochEnd < place.offset()) {
            return new MirrorFetchResult.Diverged(epochEnd);
        }
        if (place.offset() > end) {
            return new MirrorFetchResult.OutOfRange(start);
        }
        List<RecordBatch> batches = log.stream()
                .filter(batch -> batch.nextOffset() > place.offset() && batch.baseOffset() < stableOffset())
                .limit(batchCount + 1L)
                .toList();
        ByteBuffer bytes = ByteBuffer.allocate(
                batches.stream().mapToInt(RecordBatch::sizeBytes).sum());
        batches.forEach(batch -> bytes.put(batch.bytes()));
        bytes.limit(bytes.position() - (batches.size() > batchCount ? 5 : 0)).rewind();
        List<MirrorFetchResult.Aborted> aborted = abortedFirstToMarker.entrySet().stream()
                .filter(transaction -> transaction.getValue() >= place.offset())
                .map(transaction -> new MirrorFetchResult.Aborted(PRODUCER, transaction.getKey()))
                .toList();
        return new MirrorFetchResult.Records(bytes, aborted, start, stableOffset(), end);
    }

    public long stableOffset() {
        return openOffset < 0 ? end : openOffset;
    }

    public long end() {
        return end;
    }

    public long start() {
        return start;
    }

    /** The values that a consumer gets, by offset. */
    public SortedMap<Long, String> visible() {
        return new TreeMap<>(visible.headMap(stableOffset()));
    }
}
