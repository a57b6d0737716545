package io.lograft.broker.service.read;

import io.lograft.broker.log.LogReadResult;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps reading past empty batches until a fetch response has a record. Compaction and imports leave such batches, and
 * KafkaJS, Sarama and kafka-python get stuck on a response that has nothing else.
 *
 * @param style decides what the client gets for the empty batches at the end of a log
 */
record EmptyBatchSkipper(FetchStartPosition.Style style) {

    /** Reads whole batches of one segment, one at least. */
    interface Source {
        LogReadResult read(long offset) throws IOException;
    }

    LogReadResult read(Source log, long offset, long limit) throws IOException {
        List<ByteBuffer> slices = new ArrayList<>();
        int bytes = 0;
        long next = offset;
        while (true) {
            LogReadResult read = log.read(next);
            if (!(read instanceof LogReadResult.Batches batches)) {
                return read;
            }
            boolean hasBatches = batches.sizeBytes() > 0;
            boolean isEnd = hasBatches && batches.nextOffset() >= limit;
            Content content = content(batches, offset);
            if (content != Content.NONE || (isEnd && style != FetchStartPosition.Style.REQUEST_WITHOUT_EMPTY_END)) {
                slices.addAll(batches.slices());
                bytes += batches.sizeBytes();
            }
            next = batches.nextOffset();
            if (isEnd || !hasBatches || content == Content.RECORDS) {
                LogReadResult.Batches all = new LogReadResult.Batches(slices, next, bytes);
                return isEnd && style == FetchStartPosition.Style.REQUEST_WITH_END_MARKER
                        ? EndMarker.closing(all, offset)
                        : all;
            }
        }
    }

    private enum Content {
        NONE,
        /** A compacted batch around the offset, whose remaining records may all lie before it. */
        UNCERTAIN,
        RECORDS
    }

    private static Content content(LogReadResult.Batches batches, long offset) {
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
