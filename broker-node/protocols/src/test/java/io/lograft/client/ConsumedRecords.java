package io.lograft.client;

import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordHeader;
import java.util.List;

/** Makes records as a consumer returns them. It is in the SDK's package, because their constructor is not public. */
public final class ConsumedRecords {
    private ConsumedRecords() {}

    public static ConsumerRecord of(
            TopicPartition partition,
            long offset,
            long timestampMs,
            byte[] key,
            byte[] value,
            RecordHeader... headers) {
        BatchBuilder builder = new BatchBuilder(1024);
        builder.append(timestampMs, key, value, List.of(headers));
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(offset, 0);
        RecordCursor cursor = batch.records();
        cursor.advance();
        return new ConsumerRecord(partition, cursor.record(), batch.header());
    }
}
