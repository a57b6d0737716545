package io.lograft.broker.gateway;

import com.google.protobuf.UnsafeByteOperations;
import io.lograft.client.ConsumerRecord;
import io.lograft.proto.v1.PackedRecords;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** Packs the records of one Subscribe response, so that neither side needs a protobuf message for each. Pure. */
final class SubscribeRecordPacker {
    private static final int ENTRY_BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    private SubscribeRecordPacker() {}

    /** Returns the credit that a record takes. */
    static int sizeBytes(ConsumerRecord record) {
        int size = ENTRY_BYTES + contentBytes(record);
        for (RecordHeader header : record.headers()) {
            // The tag and length of its field count too, or empty headers would be free.
            size += 2 + SimpleApiRecordConverter.header(header).getSerializedSize();
        }
        return size;
    }

    /** Adds the records. A single one gains nothing from packing, and may be too large to copy. */
    static void addTo(SubscribeResponse.Builder response, List<ConsumerRecord> records) {
        if (records.size() == 1) {
            response.addRecords(SimpleApiRecordConverter.fromSdk(records.getFirst()));
        } else {
            response.setPackedRecords(pack(records));
        }
    }

    static PackedRecords pack(List<ConsumerRecord> records) {
        PackedRecords.Builder packed = PackedRecords.newBuilder();
        ByteBuffer entries = ByteBuffer.allocate(records.size() * ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer contents = ByteBuffer.allocate(
                records.stream().mapToInt(SubscribeRecordPacker::contentBytes).sum());
        int runStart = 0;
        for (int index = 0; index < records.size(); index++) {
            ConsumerRecord record = records.get(index);
            List<RecordHeader> headers = record.headers();
            entries.putLong(record.offset())
                    .putLong(record.timestampMs())
                    .putInt(record.keySizeBytes())
                    .putInt(record.valueSizeBytes())
                    .putInt(headers.size());
            if (record.hasKey()) {
                contents.put(record.key());
            }
            if (record.hasValue()) {
                contents.put(record.value());
            }
            for (RecordHeader header : headers) {
                packed.addHeaders(SimpleApiRecordConverter.header(header));
            }
            if (index + 1 == records.size()
                    || !record.topicPartition().equals(records.get(index + 1).topicPartition())) {
                packed.addRuns(PackedRecords.Run.newBuilder()
                        .setTopic(record.topic())
                        .setPartition(record.partition())
                        .setCount(index + 1 - runStart));
                runStart = index + 1;
            }
        }
        return packed.setEntries(UnsafeByteOperations.unsafeWrap(entries.array()))
                .setContents(UnsafeByteOperations.unsafeWrap(contents.array()))
                .build();
    }

    private static int contentBytes(ConsumerRecord record) {
        return Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
    }
}
