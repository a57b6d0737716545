package io.lograft.client.transport.queue;

import io.lograft.client.core.queue.QueueLeaseTerms;
import io.lograft.client.transport.FetchedChunk;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LeasedRecords;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;

/**
 * Decodes the records that a consumer of a queue has acquired, for one partition of one response. Owned by: client
 * loop.
 */
final class LeasedRecordDecoder {
    /** A batch that expands to more is measured first, and decompressed only if there is memory for it. */
    private static final int UNMEASURED_BYTES_MAX = 4 << 20;

    private final LeasedRecords message;
    private final TopicPartition partition;
    private final PartitionId id;
    private final QueueLeaseTerms terms;
    private final ClientQueueWorkerSettings.Memory memory;
    private int spanIndex;
    /** The leased offsets below it are decoded. */
    private long nextOffset;

    LeasedRecordDecoder(LeasedRecords message, TopicPartition partition, ClientQueueWorkerSettings.Memory memory) {
        this.message = message;
        this.partition = partition;
        this.id = QueueWorkerProtoCodec.partition(message.getPartition());
        this.terms = new QueueLeaseTerms(
                message.getLeaseMs(), message.getRenewable(), message.getRetentionMs(), message.getReceiptSuffix());
        this.memory = memory;
    }

    /** Adds each leased record to one of the lists. Returns why some are unusable; null if none is. */
    Failure decode(List<LeasedRecord> records, List<LeasedRecord> unusable) {
        Failure failure = null;
        for (int at = 0; at < message.getBatchesCount() && failure == null; at++) {
            BatchReader reader = BatchReader.over(WireBytes.take(message.getBatches(at)));
            failure = reader.advance() ? decode(reader.batch(), records) : damage(reader.fault());
        }
        if (failure != null) {
            LeasedRecord.Source none = new LeasedRecord.Source(partition, id, terms, null, 0);
            for (LeasedRecords.Span span : message.getSpansList()) {
                for (long offset = Math.max(span.getFirst(), nextOffset); offset <= span.getLast(); offset++) {
                    unusable.add(new LeasedRecord(none, offset));
                }
            }
        }
        return failure;
    }

    private Failure decode(RecordBatch batch, List<LeasedRecord> records) {
        if (!batch.verifyCrc()) {
            return failure(
                    ErrorCode.CORRUPT_BATCH, "the batch at offset " + batch.baseOffset() + " fails its checksum");
        }
        Optional<String> unusable =
                Compression.forBits(batch.header().codecBits()).flatMap(Compression::whyUnusable);
        if (unusable.isPresent()) {
            return failure(ErrorCode.UNSUPPORTED_COMPRESSION, unusable.get());
        }
        RecordCursor cursor = batch.records(UNMEASURED_BYTES_MAX);
        boolean isLarge = cursor.fault()
                .filter(fault -> fault.code() == ErrorCode.RECORD_TOO_LARGE)
                .isPresent();
        int plainBytes = isLarge ? batch.plainSizeBytes() : cursor.decompressedBytes();
        long bytes = (long) Math.max(0, plainBytes) + batch.sizeBytes();
        long bytesMax = memory.bytesMax().getAsLong();
        if (bytes > bytesMax) {
            return failure(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the batch at offset " + batch.baseOffset() + " takes " + bytes
                            + " bytes to read, but the memory for one worker is " + bytesMax);
        }
        if (!memory.tryTake().test(bytes)) {
            return FetchedChunk.NO_MEMORY;
        }
        LeasedRecord.Source source = new LeasedRecord.Source(partition, id, terms, batch.header(), bytes);
        Failure failure = pick(isLarge ? batch.recordsOfSize(plainBytes) : cursor, source, records);
        if (source.unendedCount == 0) {
            memory.release().accept(bytes);
        }
        return failure;
    }

    private Failure pick(RecordCursor cursor, LeasedRecord.Source source, List<LeasedRecord> records) {
        while (spanIndex < message.getSpansCount() && cursor.advance()) {
            LeasedRecords.Span span = message.getSpans(spanIndex);
            DecodedRecord record = cursor.record();
            if (record.offset() >= span.getFirst()) {
                records.add(new LeasedRecord(source, record, span.getAttempt(), message.getOrdered()));
                nextOffset = record.offset() + 1;
                spanIndex += record.offset() >= span.getLast() ? 1 : 0;
            }
        }
        return damage(cursor.fault());
    }

    private Failure damage(Optional<BatchFault> fault) {
        return fault.map(found -> failure(found.code(), found.message())).orElse(null);
    }

    private Failure failure(ErrorCode code, String why) {
        return new Failure(code, "partition " + partition + ": " + why);
    }
}
