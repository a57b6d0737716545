package io.lograft.broker.kafka.connection;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The fields of one request, with a limit on the items of its lists. An item may take one byte in the frame and
 * hundreds in the request and its answer, so the size of a frame does not bound their memory.
 */
final class RequestReader extends ByteBufferAccessor {
    /** Above the number of partitions that a broker can hold. */
    static final int ITEMS_MAX = 100_000;

    private int lastNumber;
    private long items;

    RequestReader(ByteBuffer frame) {
        super(frame);
    }

    @Override
    public int readInt() {
        lastNumber = super.readInt();
        return lastNumber;
    }

    @Override
    public int readUnsignedVarint() {
        int number = super.readUnsignedVarint();
        // Lengths in this form count from 1, as 0 stands for null.
        lastNumber = number - 1;
        return number;
    }

    /** Kafka's generated classes ask this between reading the length of a list and making room for it. */
    @Override
    public int remaining() {
        count(Math.clamp(lastNumber, 0, super.remaining()));
        return super.remaining();
    }

    /** Passes the field over: nothing here reads it, and a fetch session would keep it. */
    @Override
    public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> unknown, int tag, int size) {
        count(1);
        readByteBuffer(size);
        return unknown;
    }

    private void count(int more) {
        items += more;
        if (items > ITEMS_MAX) {
            throw new UnreadableRequestException("a request with more than " + ITEMS_MAX + " items in its lists");
        }
    }
}
