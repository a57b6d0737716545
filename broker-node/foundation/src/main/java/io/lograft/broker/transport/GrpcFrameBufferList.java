package io.lograft.broker.transport;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a buffer to the list in which gRPC's Netty transport collects an outgoing message, so that it is sent without a
 * copy. gRPC has no public way for that, so this uses two of its private members. If another version of gRPC lacks them,
 * messages are copied, and {@code SerializedGrpcResponseTest} fails.
 */
final class GrpcFrameBufferList {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcFrameBufferList.class);
    private static final Optional<Members> MEMBERS = findMembers();

    private record Members(Field list, Constructor<?> wrapper) {}

    private GrpcFrameBufferList() {}

    private static Optional<Members> findMembers() {
        try {
            Field list = Class.forName("io.grpc.internal.MessageFramer$BufferChainOutputStream")
                    .getDeclaredField("bufferList");
            Constructor<?> wrapper =
                    Class.forName("io.grpc.netty.NettyWritableBuffer").getDeclaredConstructor(ByteBuf.class);
            list.setAccessible(true);
            wrapper.setAccessible(true);
            return Optional.of(new Members(list, wrapper));
        } catch (ReflectiveOperationException | InaccessibleObjectException changed) {
            LOG.warn(
                    "fetched records are copied, because this version of gRPC takes no buffers: {}",
                    changed.toString());
            return Optional.empty();
        }
    }

    /** Returns false for the stream of a compressor, or of another transport. */
    static boolean accepts(OutputStream target) {
        return MEMBERS.isPresent() && MEMBERS.get().list().getDeclaringClass().isInstance(target);
    }

    /** Adds the buffer to a stream that is {@linkplain #accepts accepted}, and passes its reference on to gRPC. */
    @SuppressWarnings("unchecked") // The list holds gRPC's own wrappers.
    static void add(OutputStream target, ByteBuf buffer) throws IOException {
        Members members = MEMBERS.orElseThrow();
        try {
            ((List<Object>) members.list().get(target)).add(members.wrapper().newInstance(buffer));
        } catch (ReflectiveOperationException failed) {
            buffer.release();
            throw new IOException("gRPC does not take a buffer", failed);
        }
    }
}
