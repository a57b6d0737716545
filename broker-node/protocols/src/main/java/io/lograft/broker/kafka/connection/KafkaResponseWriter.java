package io.lograft.broker.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;

/** Serializes a Kafka response into a list of buffers. Record batches are not copied, but become separate buffers. */
final class KafkaResponseWriter implements Writable {
    private static final int SIZE_BYTES = 4;

    private final ByteBufAllocator allocator;
    private final List<ByteBuf> parts = new ArrayList<>();
    private ByteBuf fields;

    private KafkaResponseWriter(ByteBufAllocator allocator, int bytes) {
        this.allocator = allocator;
        this.fields = allocator.buffer(bytes);
    }

    /** Serializes the size, the header and the body of a response. */
    static List<ByteBuf> write(
            ByteBufAllocator allocator, int correlationId, short headerVersion, ApiMessage response, short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        int size = header.size(cache, headerVersion) + response.size(cache, version);
        KafkaResponseWriter writer =
                new KafkaResponseWriter(allocator, SIZE_BYTES + size - FetchResponseRecords.bytesIn(response));
        writer.writeInt(size);
        header.write(writer, cache, headerVersion);
        response.write(writer, cache, version);
        writer.parts.add(writer.fields);
        return writer.parts;
    }

    @Override
    public void writeRecords(BaseRecords records) {
        FetchResponseRecords slices = (FetchResponseRecords) records;
        if (slices.sizeInBytes() == 0) {
            return;
        }
        parts.add(fields);
        slices.buffers().forEach(slice -> parts.add(Unpooled.wrappedBuffer(slice)));
        fields = allocator.buffer();
    }

    @Override
    public void writeByte(byte value) {
        fields.writeByte(value);
    }

    @Override
    public void writeShort(short value) {
        fields.writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        fields.writeInt(value);
    }

    @Override
    public void writeLong(long value) {
        fields.writeLong(value);
    }

    @Override
    public void writeDouble(double value) {
        fields.writeDouble(value);
    }

    @Override
    public void writeByteArray(byte[] bytes) {
        fields.writeBytes(bytes);
    }

    @Override
    public void writeByteBuffer(ByteBuffer buffer) {
        fields.writeBytes(buffer.duplicate());
    }

    @Override
    public void writeUnsignedVarint(int value) {
        writeVarint64(value & 0xFFFF_FFFFL);
    }

    @Override
    public void writeVarint(int value) {
        writeVarint64((value << 1 ^ value >> 31) & 0xFFFF_FFFFL);
    }

    @Override
    public void writeVarlong(long value) {
        writeVarint64(value << 1 ^ value >> 63);
    }

    private void writeVarint64(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            fields.writeByte((int) ((rest & 0x7F) | 0x80));
            rest >>>= 7;
        }
        fields.writeByte((int) rest);
    }
}
