package io.lograft.broker.queue;

import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The broker's view of a record batch that it delivers to a queue. It gives each record's offset, key hash and due time
 * (the earliest time at which a delayed record may be delivered). Control batches and aborted batches count as empty.
 *
 * <p>The records are decoded only if the batch header is not enough. A due time is parsed from a record header, so the
 * records are decoded again if the accepted time formats change.
 */
public final class QueueRecordBatchView {
    public static final long UNREADABLE_TIME = -1;

    private final RecordBatch batch;
    private final BatchHeader header;
    private int count;

    /** Null until the batch is decoded. */
    private int[] offsetDeltas;

    private long[] keyHashes;

    /** Null if no record has a due time. */
    private long[] dueTimesMs;

    /** The rule by which the due times were read. */
    private boolean readsAnyTime = true;

    private QueueRecordBatchView(RecordBatch batch, int count) {
        this.batch = batch;
        this.header = batch.header();
        this.count = count;
    }

    public static QueueRecordBatchView of(RecordBatch batch) {
        return new QueueRecordBatchView(batch, batch.header().isControl() ? 0 : batch.recordCount());
    }

    public static QueueRecordBatchView aborted(RecordBatch batch) {
        return new QueueRecordBatchView(batch, 0);
    }

    public BatchHeader header() {
        return header;
    }

    public ByteBuffer bytes() {
        return batch.bytes();
    }

    public int count() {
        if (count > 0 && !isDense()) {
            decode();
        }
        return count;
    }

    private boolean isDense() {
        return count - 1 == header.lastOffsetDelta();
    }

    /** The index of the first record at the offset or later; {@link #count} if there is none. */
    public int indexFrom(long offset) {
        long delta = Math.max(0, offset - header.baseOffset());
        if (count() == 0 || isDense() || delta > header.lastOffsetDelta()) {
            return (int) Math.min(delta, count);
        }
        int found = Arrays.binarySearch(offsetDeltas, 0, count, (int) delta);
        return found >= 0 ? found : -found - 1;
    }

    public long offset(int index) {
        return header.baseOffset() + (isDense() ? index : offsetDeltas[index]);
    }

    public boolean contains(long offset) {
        int index = indexFrom(offset);
        return index < count && offset(index) == offset;
    }

    public long keyHash(int index) {
        decode();
        return keyHashes[index];
    }

    /** Returns the record's due time, 0 if it has no delay, or {@link #UNREADABLE_TIME}. */
    public long dueMs(int index, QueueScanSettings rules) {
        if (rules.readsAnyTime() != readsAnyTime) {
            readsAnyTime = rules.readsAnyTime();
            offsetDeltas = null;
            dueTimesMs = null;
        }
        decode();
        return dueTimesMs == null ? 0 : dueTimesMs[index];
    }

    /** Decodes the batch again, and so is only for dead letters and explanations. */
    public Map<Long, DecodedRecord> records(Set<Long> offsets) {
        Map<Long, DecodedRecord> found = new HashMap<>();
        RecordCursor cursor = batch.records();
        while (found.size() < offsets.size() && cursor.advance()) {
            if (offsets.contains(cursor.record().offset())) {
                found.put(cursor.record().offset(), cursor.record());
            }
        }
        return found;
    }

    private void decode() {
        if (offsetDeltas != null) {
            return;
        }
        offsetDeltas = new int[count];
        keyHashes = new long[count];
        RecordCursor cursor = batch.records();
        int index = 0;
        for (; index < count && cursor.advance(); index++) {
            DecodedRecord record = cursor.record();
            offsetDeltas[index] = (int) (record.offset() - header.baseOffset());
            keyHashes[index] = record.hasKey()
                    ? QueueKeyHasher.of(record.array(), record.keyPosition(), record.keySizeBytes())
                    : QueueKeyHasher.NO_KEY;
            QueueDeliveryTime time = record.headerCount() == 0 ? QueueDeliveryTime.NONE : deliverAt(record.headers());
            long dueMs = time.isUnreadable() ? UNREADABLE_TIME : time.dueMs();
            if (dueMs != 0) {
                dueTimesMs = dueTimesMs == null ? new long[count] : dueTimesMs;
                dueTimesMs[index] = dueMs;
            }
        }
        // Records that cannot be decoded are delivered without a key, so that they fail where someone sees it.
        for (; index < count; index++) {
            offsetDeltas[index] = index == 0 ? 0 : offsetDeltas[index - 1] + 1;
            keyHashes[index] = QueueKeyHasher.NO_KEY;
        }
    }

    /** The last header of the name counts. */
    private QueueDeliveryTime deliverAt(List<RecordHeader> headers) {
        for (RecordHeader header : headers.reversed()) {
            if (header.key().equals(QueueScanSettings.DELIVER_AT_HEADER)) {
                return readsAnyTime
                        ? QueueDeliveryTime.ofAnyForm(header.value())
                        : QueueDeliveryTime.ofDigits(header.value());
            }
        }
        return QueueDeliveryTime.NONE;
    }
}
