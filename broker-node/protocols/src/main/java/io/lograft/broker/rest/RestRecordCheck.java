package io.lograft.broker.rest;

import io.lograft.broker.cluster.TopicWriteRules;
import io.lograft.broker.gateway.SimpleApiRecordConverter;
import io.lograft.broker.validation.CompressionRules;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.ProducedBatchValidator;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordFault;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Checks single records against all rules of a topic but its schemas. A record is judged by the leaders' own validator,
 * as a batch of its own, because the SDK splits a refused batch down to that. Does no I/O. Not thread-safe.
 */
final class RestRecordCheck {
    /** The limit of the SDK's producer, through which the records are written. */
    static final int RECORD_BYTES_MAX = ProducerOptions.builder().build().recordBytesMax();

    /** More than the header that a delivery time adds. */
    private static final int DELIVER_AT_BYTES = 128;

    /** No codec adds as much to a small batch. */
    private static final int CODEC_OVERHEAD_BYTES = 128;

    private final TopicWriteRules rules;
    private final long wallMs;
    private final ProducedBatchValidator whole;

    /** For a record that fits the limit with any codec, so that it need not be compressed to find out. */
    private final ProducedBatchValidator withoutCodec;

    private final BatchBuilder builder = new BatchBuilder(BatchHeader.SIZE_BYTES);

    /** The last small record that has passed, or null. */
    private NewRecord passed;

    RestRecordCheck(TopicWriteRules rules, long wallMs) {
        this.rules = rules;
        this.wallMs = wallMs;
        ProduceRules produce = rules.produce();
        ProduceRules plain =
                ProduceRules.writable(produce.batchBytesMax(), CompressionRules.DEFAULTS, produce.timestamps());
        this.whole = new ProducedBatchValidator(produce);
        this.withoutCodec = new ProducedBatchValidator(produce.areKeysNeeded() ? plain.requiringKeys() : plain);
    }

    Optional<Failure> fault(PublishOneRequest request) {
        if (request.getPartition() >= rules.partitionCount()) {
            return Optional.of(RestRecordValidator.noPartition(
                    request.getTopic(), request.getPartition(), rules.partitionCount()));
        }
        long sizeBytes = sizeBytesMax(request.getRecord());
        if (sizeBytes > RECORD_BYTES_MAX) {
            return tooLarge(sizeBytes, "this API takes " + RECORD_BYTES_MAX);
        }
        boolean isSmall = fitsWithAnyCodec(sizeBytes);
        if (isSmall && isJudgedLikePassed(request.getRecord())) {
            return Optional.empty();
        }
        ProducerRecord record = SimpleApiRecordConverter.toSdk(request);
        long timestampMs = record.timestampMs() == ProducerRecord.NOW ? wallMs : record.timestampMs();
        Optional<Failure> fault =
                delayFault(request.getRecord().getDeliverAtMs(), timestampMs).or(() -> batchFault(record, timestampMs));
        if (isSmall && fault.isEmpty()) {
            passed = request.getRecord();
        }
        return fault;
    }

    /** Of a small record, the rules see only its times and whether it has a key. The lines of a body share those. */
    private boolean isJudgedLikePassed(NewRecord record) {
        return passed != null
                && record.hasKey() == passed.hasKey()
                && record.getTimestampMs() == passed.getTimestampMs()
                && record.getDeliverAtMs() == passed.getDeliverAtMs();
    }

    private boolean fitsWithAnyCodec(long recordBytesMax) {
        long batchBytesMax = 2 * (BatchHeader.SIZE_BYTES + recordBytesMax) + CODEC_OVERHEAD_BYTES;
        return batchBytesMax <= Math.min(RECORD_BYTES_MAX, rules.produce().batchBytesMax());
    }

    /** Returns true if a record that has passed still does with more headers. Only a large one is checked again. */
    boolean stillFits(PublishOneRequest grown) {
        return fitsWithAnyCodec(sizeBytesMax(grown.getRecord())) || fault(grown).isEmpty();
    }

    /** This is at least the SDK's estimate, which allows three bytes for each character of a header's name. */
    private static long sizeBytesMax(NewRecord record) {
        long headerBytes = record.getDeliverAtMs() == 0 ? 0 : DELIVER_AT_BYTES;
        for (Header header : record.getHeadersList()) {
            headerBytes += 3L * header.getKey().length() + header.getValue().size();
        }
        return BatchBuilder.recordSizeBytesMax(
                (long) record.getKey().size() + record.getValue().size(), headerBytes, record.getHeadersCount());
    }

    private Optional<Failure> delayFault(long deliverAtMs, long timestampMs) {
        long keptFromMs = rules.usesAppendTime() ? wallMs : timestampMs;
        if (rules.retentionMs() < 0 || deliverAtMs <= wallMs || deliverAtMs - keptFromMs <= rules.retentionMs()) {
            return Optional.empty();
        }
        return Optional.of(new Failure(
                ErrorCode.INVALID_REQUEST,
                "it would be deleted before it is due, because the topic's retention.ms is " + rules.retentionMs()));
    }

    private Optional<Failure> batchFault(ProducerRecord record, long timestampMs) {
        builder.reset();
        builder.append(timestampMs, record.key(), record.value(), record.headers());
        int sizeBytes = builder.sizeBytes();
        int bytesMax = rules.produce().batchBytesMax();
        if (sizeBytes > bytesMax) {
            return tooLarge(sizeBytes, "the topic's max.message.bytes is " + bytesMax);
        }
        ProducedBatchValidator validator = 2L * sizeBytes + CODEC_OVERHEAD_BYTES <= bytesMax ? withoutCodec : whole;
        RecordBatch batch = batchOf(builder);
        return validator.finish(batch, wallMs).fault().map(fault -> {
            Optional<RecordFault> own =
                    validator.faultyRecords(batch, wallMs).stream().findFirst();
            return new Failure(fault.code(), own.map(RecordFault::message).orElse(fault.message()));
        });
    }

    static RecordBatch batchOf(BatchBuilder builder) {
        return RecordBatch.at(ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE))), 0);
    }

    private static Optional<Failure> tooLarge(long sizeBytes, String limit) {
        return Optional.of(new Failure(ErrorCode.RECORD_TOO_LARGE, "it takes " + sizeBytes + " bytes, and " + limit));
    }
}
