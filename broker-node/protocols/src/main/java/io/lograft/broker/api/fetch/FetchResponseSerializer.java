package io.lograft.broker.api.fetch;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Serializes a {@link FetchResponse} of one partition without copying its records, which become its last field. */
final class FetchResponseSerializer {
    /** Two tags and two lengths. */
    private static final int FRAMING_BYTES_MAX = 12;

    private FetchResponseSerializer() {}

    /** Returns the parts of the response, for a partition that has all fields but its records. */
    static List<ByteBuffer> serialize(FetchedPartition partition, List<ByteBuffer> records, int recordBytes) {
        int partitionBytes = partition.getSerializedSize()
                + CodedOutputStream.computeUInt32Size(FetchedPartition.RECORDS_FIELD_NUMBER, recordBytes)
                + recordBytes;
        byte[] head = new byte[partition.getSerializedSize() + FRAMING_BYTES_MAX];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeTag(FetchResponse.PARTITIONS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(partitionBytes);
            partition.writeTo(out);
            out.writeTag(FetchedPartition.RECORDS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(recordBytes);
        } catch (IOException tooSmall) {
            throw new IllegalStateException("the head of a fetch response is larger than computed", tooSmall);
        }
        List<ByteBuffer> parts = new ArrayList<>(records.size() + 1);
        parts.add(ByteBuffer.wrap(head, 0, out.getTotalBytesWritten()));
        parts.addAll(records);
        return parts;
    }
}
