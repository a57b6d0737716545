package io.lograft.broker.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.ProducerRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordHeader;
import io.lograft.wire.ErrorCodes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts between the SDK's records and the protobuf records of the simple API. Pure. */
public final class SimpleApiRecordConverter {
    private SimpleApiRecordConverter() {}

    /** Converts a validated request to a producer record. */
    public static ProducerRecord toSdk(PublishOneRequest request) {
        ProducerRecord record = toSdk(request.getTopic(), request.getRecord());
        return request.hasPartition() ? record.withPartition(request.getPartition()) : record;
    }

    private static ProducerRecord toSdk(String topic, NewRecord plain) {
        byte[] key = plain.hasKey() ? plain.getKey().toByteArray() : null;
        byte[] value = plain.hasValue() ? plain.getValue().toByteArray() : null;
        ProducerRecord record = ProducerRecord.of(topic, key, value);
        if (plain.getTimestampMs() != 0) {
            record = record.withTimestamp(plain.getTimestampMs());
        }
        for (Header header : plain.getHeadersList()) {
            record = record.withHeader(
                    header.getKey(), header.hasValue() ? header.getValue().toByteArray() : null);
        }
        return plain.getDeliverAtMs() == 0 ? record : record.deliverAt(Instant.ofEpochMilli(plain.getDeliverAtMs()));
    }

    static TopicPartition partition(io.lograft.proto.v1.TopicPartition plain) {
        return new TopicPartition(plain.getTopic(), plain.getPartition());
    }

    static io.lograft.proto.v1.TopicPartition partition(TopicPartition partition) {
        return io.lograft.proto.v1.TopicPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }

    /** Converts a consumed record, without copying its key and value. */
    public static LogRecord fromSdk(ConsumerRecord record) {
        LogRecord.Builder plain = LogRecord.newBuilder()
                .setTopic(record.topic())
                .setPartition(record.partition())
                .setOffset(record.offset())
                .setTimestampMs(record.timestampMs());
        if (record.hasKey()) {
            plain.setKey(shared(record.keyBuffer()));
        }
        if (record.hasValue()) {
            plain.setValue(shared(record.valueBuffer()));
        }
        return withHeaders(plain, record.headers());
    }

    /** Converts a record of a batch, without copying its key and value. */
    static LogRecord fromBatch(TopicPartition partition, DecodedRecord record) {
        LogRecord.Builder plain = LogRecord.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(record.offset())
                .setTimestampMs(record.timestampMs());
        if (record.hasKey()) {
            plain.setKey(UnsafeByteOperations.unsafeWrap(record.array(), record.keyPosition(), record.keySizeBytes()));
        }
        if (record.hasValue()) {
            plain.setValue(
                    UnsafeByteOperations.unsafeWrap(record.array(), record.valuePosition(), record.valueSizeBytes()));
        }
        return withHeaders(plain, record.headers());
    }

    private static LogRecord withHeaders(LogRecord.Builder plain, List<RecordHeader> headers) {
        for (RecordHeader header : headers) {
            plain.addHeaders(header(header));
        }
        return plain.build();
    }

    static Header header(RecordHeader header) {
        Header.Builder plain = Header.newBuilder().setKey(header.key());
        if (header.value() != null) {
            plain.setValue(ByteString.copyFrom(header.value()));
        }
        return plain.build();
    }

    // A batch that was read is never written to again, so its bytes need not be copied.
    private static ByteString shared(ByteBuffer bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static TopicPartition partition(SubscribeRequest.SeekTarget target) {
        return new TopicPartition(target.getTopic(), target.getPartition());
    }

    /** Returns the answer to a seek. A partition without a new offset is not assigned. */
    static SubscribeResponse sought(SubscribeRequest.Seek seek, Map<TopicPartition, Long> offsets) {
        SubscribeResponse.Builder response = SubscribeResponse.newBuilder();
        for (SubscribeRequest.SeekTarget target : seek.getTargetsList()) {
            TopicPartition partition = partition(target);
            SubscribeResponse.SeekResult.Builder result =
                    response.addSoughtBuilder().setTopic(partition.topic()).setPartition(partition.partition());
            if (offsets.containsKey(partition)) {
                result.setOffset(offsets.get(partition));
            } else {
                result.setFailure(notAssigned(partition));
            }
        }
        return response.build();
    }

    /** Converts the offsets of a commit. */
    static Map<TopicPartition, OffsetAndMetadata> toSdk(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> points = new HashMap<>();
        offsets.forEach((partition, offset) -> points.put(partition, OffsetAndMetadata.of(offset)));
        return points;
    }

    static Failure notAssigned(TopicPartition partition) {
        return ErrorCodes.failure(
                ErrorCode.ILLEGAL_GENERATION, "partition " + partition + " is not assigned to this stream");
    }
}
