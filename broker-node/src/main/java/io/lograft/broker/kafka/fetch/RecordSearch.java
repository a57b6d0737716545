package io.lograft.broker.kafka.fetch;

import io.lograft.broker.log.LogRead;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads on until an answer has a record. Compaction and imports leave batches without any, and KafkaJS, Sarama and
 * kafka-python never get past an answer that has only those.
 *
 * @param fetchVersion of the client's request
 */
record RecordSearch(int fetchVersion) {
    /** Clients from this version on bear empty batches at the end of a log, and Java's needs them to reach the end. */
    private static final int EMPTY_ENDS = 5;

    /** Reads whole batches of one segment, one at least. */
    interface Source {
        LogRead read(long offset, int bytesMax, long endOffsetExclusive) throws IOException;
    }

    LogRead read(Source log, long offset, int bytesMax, long highWatermark) throws IOException {
        List<ByteBuffer> slices = new ArrayList<>();
        int bytes = 0;
        long next = offset;
        while (true) {
            LogRead read = log.read(next, bytesMax, highWatermark);
            if (!(read instanceof LogRead.Batches batches)) {
                return read;
            }
            boolean isEnd = batches.nextOffset() >= highWatermark || batches.sizeBytes() == 0;
            Content content = content(batches, offset);
            if (content != Content.NONE || (isEnd && fetchVersion >= EMPTY_ENDS)) {
                slices.addAll(batches.slices());
                bytes += batches.sizeBytes();
            }
            next = batches.nextOffset();
            if (isEnd || content == Content.RECORDS) {
                return new LogRead.Batches(slices, next, bytes);
            }
        }
    }

    private enum Content {
        NONE,
        /** A compacted batch around the offset, whose remaining records may all lie before it. */
        UNCERTAIN,
        RECORDS
    }

    private static Content content(LogRead.Batches batches, long offset) {
        Content content = Content.NONE;
        for (ByteBuffer slice : batches.slices()) {
            int position = slice.position();
            while (position < slice.limit()) {
                BatchHeader batch = BatchHeader.read(slice, position);
                if (batch.recordCount() > Math.max(0, offset - batch.baseOffset())) {
                    return Content.RECORDS;
                }
                content = batch.recordCount() > 0 ? Content.UNCERTAIN : content;
                position += batch.sizeBytes();
            }
        }
        return content;
    }
}
