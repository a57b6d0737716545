package io.lograft.broker.service.read;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A few buffers that large reads from segment files use again and again: a new one has to be cleared and collected, and
 * is in no cache of the processor. Reads that find none get memory of their own. Safe for use by several threads.
 */
public final class ReadBuffers {
    /** Kafka's clients and the SDK ask for so much of a partition by default. */
    static final int BUFFER_BYTES = 1 << 20;

    static final int BUFFERS_MAX = 16;
    private static final int READ_BYTES_MIN = 64 << 10;

    private final IntFunction<ByteBuffer> allocator;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private int made;

    private ReadBuffers(IntFunction<ByteBuffer> allocator) {
        this.allocator = allocator;
    }

    /** For records that go into a protobuf message. */
    public static ReadBuffers onHeap() {
        return new ReadBuffers(ByteBuffer::allocate);
    }

    /** For records that go to a socket as they are. */
    public static ReadBuffers offHeap() {
        return new ReadBuffers(ByteBuffer::allocateDirect);
    }

    /** For a reader that keeps what it has read: every read gets memory of its own, and no loan has to be closed. */
    public static ReadBuffers unpooled() {
        ReadBuffers none = onHeap();
        none.made = BUFFERS_MAX;
        return none;
    }

    public Loan loan() {
        return new Loan();
    }

    /** Null where all are lent. */
    private synchronized ByteBuffer take() {
        if (free.isEmpty() && made < BUFFERS_MAX) {
            made++;
            return allocator.apply(BUFFER_BYTES);
        }
        return free.poll();
    }

    private synchronized void giveBack(List<ByteBuffer> buffers) {
        buffers.forEach(free::push);
    }

    /** The memory of one answer. For one thread at a time. */
    public final class Loan implements IntFunction<ByteBuffer>, AutoCloseable {
        private final List<ByteBuffer> lent = new ArrayList<>();

        /** A buffer of this size, with any content. */
        @Override
        public ByteBuffer apply(int bytes) {
            ByteBuffer buffer = bytes < READ_BYTES_MIN || bytes > BUFFER_BYTES ? null : take();
            if (buffer == null) {
                return ByteBuffer.allocate(bytes);
            }
            lent.add(buffer);
            return buffer.slice(0, bytes);
        }

        /** A loan for a read that may outlast this one. It ends by {@link #adopt} or its own {@link #close}. */
        Loan branch() {
            return new Loan();
        }

        void adopt(Loan branch) {
            lent.addAll(branch.lent);
            branch.lent.clear();
        }

        /** The answer is sent or dropped: other reads overwrite its records from now on. */
        @Override
        public void close() {
            if (!lent.isEmpty()) {
                giveBack(lent);
                lent.clear();
            }
        }
    }
}
