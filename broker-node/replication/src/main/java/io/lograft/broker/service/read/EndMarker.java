package io.lograft.broker.service.read;

import io.lograft.broker.log.LogReadResult;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows the last offset of a log to Kafka's clients as a commit marker, if no record has that offset. librdkafka and
 * KafkaJS take their position from the records and markers that they have seen, and not from a batch's header. Without
 * the marker, the first never reaches the end, and the second repeats its fetch without a pause.
 *
 * <p>The marker has no producer, so it ends no transaction. It is never stored.
 */
final class EndMarker {
    private static final TransactionMarker MARKER =
            new TransactionMarker(-1, (short) -1, TransactionMarker.Outcome.COMMIT, 0);
    private static final long NO_TIMESTAMP = -1;

    private EndMarker() {}

    /** Returns batches for the same offsets, of which the last has a record or a marker at its last offset. */
    static LogReadResult.Batches closing(LogReadResult.Batches batches, long fetchOffset) {
        ByteBuffer slice = batches.slices().getLast();
        int position = positionOfLastBatch(slice);
        BatchHeader last = BatchHeader.read(slice, position);
        if (last.recordCount() > last.lastOffsetDelta()) {
            return batches;
        }
        RecordBatch batch = RecordBatch.at(slice, position);
        long lastRecord = -1;
        RecordCursor records = batch.records();
        while (records.advance()) {
            lastRecord = records.record().offset();
        }
        // The client must meet a damaged batch as it is. With a new checksum, it would skip records unknowingly.
        if (lastRecord == last.lastOffset() || records.fault().isPresent() || !batch.verifyCrc()) {
            return batches;
        }
        List<ByteBuffer> slices =
                new ArrayList<>(batches.slices().subList(0, batches.slices().size() - 1));
        if (position > slice.position()) {
            slices.add(slice.slice(slice.position(), position - slice.position()));
        }
        // Sarama moves on by one offset for a batch that has nothing for it, so it would pass the marker and the end.
        if (lastRecord >= fetchOffset) {
            slices.add(batch.copyEndingAt(lastRecord).bytes());
        }
        slices.add(markerAtEndOf(last));
        return new LogReadResult.Batches(
                slices,
                batches.nextOffset(),
                slices.stream().mapToInt(ByteBuffer::remaining).sum());
    }

    private static int positionOfLastBatch(ByteBuffer slice) {
        int last = slice.position();
        for (int next = last; next < slice.limit(); ) {
            last = next;
            next += BatchHeader.LOG_OVERHEAD_BYTES + slice.getInt(next + BatchHeader.LENGTH_POSITION);
        }
        return last;
    }

    private static ByteBuffer markerAtEndOf(BatchHeader batch) {
        ByteBuffer marker = MARKER.toBatch(NO_TIMESTAMP);
        RecordBatch.at(marker, 0).assign(batch.lastOffset(), batch.leaderEpoch());
        return marker;
    }
}
