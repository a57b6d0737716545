package io.lograft.broker.remote.read;

import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Splits a batch between its records, so that a queue can download one record without the others. Does no I/O. */
final class BatchSplitter {
    /** Some records of a batch. The end is a position in the batch, and the first part includes the batch's header. */
    record Part(long nextOffset, int end) {}

    private BatchSplitter() {}

    /**
     * Returns parts of up to this size, or of one larger record. Returns none for a batch that is small enough, is
     * compressed, lacks some of its offsets, or cannot be decoded.
     */
    static List<Part> split(RecordBatch batch, int partBytesMax) {
        BatchHeader header = batch.header();
        if (batch.sizeBytes() <= partBytesMax
                || header.codecBits() != 0
                || header.recordCount() != header.lastOffsetDelta() + 1) {
            return List.of();
        }
        ByteBuffer bytes = batch.bytes();
        int arrayOffset = bytes.hasArray() ? bytes.arrayOffset() : 0;
        List<Part> parts = new ArrayList<>();
        int start = 0;
        RecordCursor cursor = batch.records();
        while (cursor.advance()) {
            int end = cursor.record().endPosition() - arrayOffset;
            if (!parts.isEmpty() && end - start <= partBytesMax) {
                parts.removeLast();
            } else if (!parts.isEmpty()) {
                start = parts.getLast().end();
            }
            parts.add(new Part(cursor.record().offset() + 1, end));
        }
        return cursor.fault().isEmpty() ? parts : List.of();
    }

    /**
     * Builds a batch from the records of consecutive parts. It covers only their offsets, because a queue takes an
     * offset that a batch covers without a record for a deleted record.
     *
     * @param whole the header of the batch that was split
     */
    static ByteBuffer batchOf(BatchHeader whole, ByteBuffer records, long fromOffset, long nextOffset) {
        long baseOffset = Math.max(fromOffset, whole.baseOffset());
        int count = (int) (nextOffset - baseOffset);
        // The records hold only deltas to the offset and the timestamp in the header of the whole batch.
        ByteBuffer decodable = ByteBuffer.allocate(BatchHeader.SIZE_BYTES + records.remaining())
                .put(BatchRewriter.empty(whole))
                .put(records);
        decodable.putLong(BatchHeader.BASE_TIMESTAMP_POSITION, whole.baseTimestampMs());
        decodable.putLong(BatchHeader.MAX_TIMESTAMP_POSITION, whole.maxTimestampMs());
        decodable.putInt(BatchHeader.LENGTH_POSITION, decodable.capacity() - BatchHeader.LOG_OVERHEAD_BYTES);
        decodable.putInt(BatchHeader.RECORD_COUNT_POSITION, count);

        BatchRewriter rewriter = new BatchRewriter();
        rewriter.begin(narrowed(whole, baseOffset, count), BatchRewriter.SAME_HORIZON);
        for (RecordCursor cursor = RecordBatch.at(decodable, 0).records(); cursor.advance(); ) {
            rewriter.keep(cursor.record());
        }
        return rewriter.finish();
    }

    private static BatchHeader narrowed(BatchHeader whole, long baseOffset, int count) {
        long skipped = baseOffset - whole.baseOffset();
        return new BatchHeader(
                baseOffset,
                whole.sizeBytes(),
                whole.leaderEpoch(),
                whole.crc(),
                whole.attributes(),
                count - 1,
                whole.baseTimestampMs(),
                whole.maxTimestampMs(),
                whole.producerId(),
                whole.producerEpoch(),
                whole.baseSequence() < 0 ? -1 : (int) ((whole.baseSequence() + skipped) & Integer.MAX_VALUE),
                count);
    }
}
