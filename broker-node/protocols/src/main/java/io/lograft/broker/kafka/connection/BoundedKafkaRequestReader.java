package io.lograft.broker.kafka.connection;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Reads the fields of one Kafka request, and limits the total number of list items. An item may take one byte on the
 * wire but hundreds in the parsed request and its response, so the frame size alone does not limit memory.
 */
final class BoundedKafkaRequestReader extends ByteBufferAccessor {
    /** Above the number of partitions that a broker can hold. */
    static final int ITEMS_MAX = 100_000;

    private int lastNumber;
    private long items;

    BoundedKafkaRequestReader(ByteBuffer frame) {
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

    /**
     * Counts the items of a list. Kafka's generated classes call this between reading a list's length and allocating
     * it.
     */
    @Override
    public int remaining() {
        count(Math.clamp(lastNumber, 0, super.remaining()));
        return super.remaining();
    }

    /** Skips the field. Nothing here reads it, and a fetch session would retain it. */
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
