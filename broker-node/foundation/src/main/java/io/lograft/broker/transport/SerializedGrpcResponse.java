package io.lograft.broker.transport;

import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC response whose bytes are in buffers outside the heap, which protobuf would copy to the heap. A service sends it
 * in place of its message, through a method that has the {@link #marshaller}, and then closes it. Interceptors ask
 * {@link #sizeOf} for its size. Thread-safe.
 */
public final class SerializedGrpcResponse implements AutoCloseable {
    /** Small enough to stay in the processor's cache between its two copies. */
    private static final int COPY_BYTES = 16 << 10;

    /** How the buffers reach the socket. */
    public enum Delivery {
        /** Netty holds the buffers until the socket has taken them, or the stream has ended. */
        LEND,
        /** gRPC copies the buffers while the response is sent. */
        COPY
    }

    private final List<ByteBuffer> parts;
    private final int sizeBytes;
    private final Delivery delivery;
    private final Runnable release;

    /** The sender, and Netty while it has the buffers. So a response that an interceptor drops is released too. */
    private final AtomicInteger holderCount = new AtomicInteger(1);

    /**
     * Creates a response from the parts of a serialized message.
     *
     * @param release runs once, on any thread, when the parts are no longer needed
     */
    public SerializedGrpcResponse(List<ByteBuffer> parts, Delivery delivery, Runnable release) {
        this.parts = parts;
        this.sizeBytes = parts.stream().mapToInt(ByteBuffer::remaining).sum();
        this.delivery = delivery;
        this.release = release;
    }

    /** Returns the serialized size of a protobuf message or of such a response, and 0 for anything else. */
    public static int sizeOf(Object message) {
        return switch (message) {
            case MessageLite proto -> proto.getSerializedSize();
            case SerializedGrpcResponse serialized -> serialized.sizeBytes;
            default -> 0;
        };
    }

    /** Returns a marshaller for such responses and for the method's usual messages. */
    public static <R> MethodDescriptor.Marshaller<Object> marshaller(
            Class<R> type, MethodDescriptor.Marshaller<R> usual) {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Object response) {
                return response instanceof SerializedGrpcResponse serialized
                        ? serialized.new PartStream()
                        : usual.stream(type.cast(response));
            }

            @Override
            public Object parse(InputStream stream) {
                return usual.parse(stream);
            }
        };
    }

    /** Ends the sender's hold on the buffers. Must be called exactly once. */
    @Override
    public void close() {
        if (holderCount.decrementAndGet() == 0) {
            release.run();
        }
    }

    private ByteBuf lend() {
        holderCount.incrementAndGet();
        CompositeByteBuf all = new CompositeByteBuf(ByteBufAllocator.DEFAULT, true, Integer.MAX_VALUE) {
            @Override
            protected void deallocate() {
                super.deallocate();
                close();
            }
        };
        for (ByteBuffer part : parts) {
            // With one part on the heap, Netty would copy all of them.
            all.addComponent(
                    true,
                    part.isDirect()
                            ? Unpooled.wrappedBuffer(part)
                            : ByteBufAllocator.DEFAULT
                                    .directBuffer(part.remaining())
                                    .writeBytes(part.duplicate()));
        }
        return all;
    }

    /** It has no {@code KnownLength}, because only then does gRPC collect a {@link GrpcFrameBufferList}. */
    private final class PartStream extends InputStream implements Drainable {
        private final Deque<ByteBuffer> unread = new ArrayDeque<>();

        PartStream() {
            parts.stream().filter(ByteBuffer::hasRemaining).forEach(part -> unread.add(part.duplicate()));
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            if (delivery == Delivery.LEND && GrpcFrameBufferList.accepts(target)) {
                GrpcFrameBufferList.add(target, lend());
                unread.clear();
                return sizeBytes;
            }
            byte[] piece = new byte[COPY_BYTES];
            int written = 0;
            for (int count = read(piece); count > 0; count = read(piece)) {
                target.write(piece, 0, count);
                written += count;
            }
            return written;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (unread.isEmpty()) {
                return -1;
            }
            ByteBuffer part = unread.getFirst();
            int count = Math.min(length, part.remaining());
            part.get(target, offset, count);
            if (!part.hasRemaining()) {
                unread.removeFirst();
            }
            return count;
        }
    }
}
