package io.lograft.broker.replica.transport;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.proto.v1.ReplicateResponse;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.wire.SharedAnswers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;

/**
 * A {@code ReplicateResponse} that a follower has received from a leader. A large response is held in pooled memory,
 * because a new array for each message must be zeroed and misses the CPU caches. The memory is reused once every
 * replica has processed its part of the response, so a replica must keep no reference to the bytes.
 */
final class PooledReplicateResponse {
    /**
     * For smaller messages, Netty's pool would keep at least 128 KiB of heap for each thread and each of its 16 sizes. That
     * is over 2 MiB for each core, taken bit by bit for hours.
     */
    static final int POOLED_BYTES_MIN = 32 << 10;

    private final ReplicateResponse fields;
    private final ByteBuf memory;

    private PooledReplicateResponse(ReplicateResponse fields, ByteBuf memory) {
        this.fields = fields;
        this.memory = memory;
    }

    /** Returns a descriptor of the Replicate call that parses responses into pooled memory. */
    static MethodDescriptor<ReplicateRequest, PooledReplicateResponse> method(ByteBufAllocator pool) {
        MethodDescriptor<ReplicateRequest, ReplicateResponse> usual = ReplicationServiceGrpc.getReplicateMethod();
        return usual.toBuilder(usual.getRequestMarshaller(), new Reader(pool)).build();
    }

    /** Hands its events to the replicas; once. Throws as {@link ReplicationMessageDecoder#deliver} does. */
    void deliver(long streamId, ReplicaInbox inbox) {
        try {
            ReplicationMessageDecoder.deliver(fields, streamId, (partition, event) -> {
                memory.retain();
                inbox.deliver(partition, event, memory::release);
            });
        } finally {
            memory.release();
        }
    }

    boolean hasRecords() {
        return fields.getAppendsList().stream()
                .anyMatch(append -> !append.getRecords().isEmpty());
    }

    /** Releases the memory without delivering the message. */
    void discard() {
        memory.release();
    }

    private record Reader(ByteBufAllocator pool) implements MethodDescriptor.Marshaller<PooledReplicateResponse> {
        @Override
        public InputStream stream(PooledReplicateResponse message) {
            throw new IllegalStateException("leaders send plain responses");
        }

        @Override
        public PooledReplicateResponse parse(InputStream message) {
            ByteBuf memory = Unpooled.EMPTY_BUFFER;
            try {
                if (message instanceof KnownLength) {
                    int size = message.available();
                    memory = size < POOLED_BYTES_MIN ? Unpooled.wrappedBuffer(new byte[size]) : pool.heapBuffer(size);
                    memory.writerIndex(message.readNBytes(memory.array(), memory.arrayOffset(), size));
                } else {
                    memory = Unpooled.wrappedBuffer(message.readAllBytes());
                }
                ReplicateResponse fields = SharedAnswers.parse(
                        ReplicateResponse.parser(), memory.array(), memory.arrayOffset(), memory.readableBytes());
                return new PooledReplicateResponse(fields, memory);
            } catch (IOException invalid) {
                memory.release();
                throw Status.INTERNAL
                        .withDescription("the leader's message is not valid protobuf")
                        .withCause(invalid)
                        .asRuntimeException();
            }
        }
    }
}
