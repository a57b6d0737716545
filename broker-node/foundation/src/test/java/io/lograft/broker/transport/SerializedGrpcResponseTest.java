package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.lograft.broker.transport.SerializedGrpcResponse.Delivery;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real server sends to a client that reads only when the test says so. */
@Timeout(60)
final class SerializedGrpcResponseTest {
    /** Together they are far more than the windows and the sockets take. */
    private static final int RESPONSES = 64;

    private static final FetchResponse MESSAGE = message();
    private static final List<ByteBuffer> PARTS = parts();

    private final CompletableFuture<ServerCall<FetchRequest, Object>> served = new CompletableFuture<>();
    private final BlockingQueue<FetchResponse> received = new LinkedBlockingQueue<>();
    private final Semaphore released = new Semaphore(0);
    private LoopbackGrpc grpc;
    private ManagedChannel channel;
    private ClientCall<FetchRequest, FetchResponse> client;

    private static FetchResponse message() {
        byte[] records = new byte[1 << 20];
        new Random(1).nextBytes(records);
        return FetchResponse.newBuilder()
                .addPartitions(FetchedPartition.newBuilder().setRecords(ByteString.copyFrom(records)))
                .build();
    }

    private static List<ByteBuffer> parts() {
        byte[] bytes = MESSAGE.toByteArray();
        ByteBuffer rest = ByteBuffer.allocateDirect(bytes.length).put(bytes).position(100);
        return List.of(ByteBuffer.wrap(bytes, 0, 100), rest);
    }

    @BeforeEach
    void start() throws IOException {
        MethodDescriptor<FetchRequest, FetchResponse> declared = FetchServiceGrpc.getFetchMethod();
        MethodDescriptor<FetchRequest, Object> method = declared.toBuilder(
                        declared.getRequestMarshaller(),
                        SerializedGrpcResponse.marshaller(FetchResponse.class, declared.getResponseMarshaller()))
                .build();
        ServerServiceDefinition service = ServerServiceDefinition.builder(FetchServiceGrpc.SERVICE_NAME)
                .addMethod(method, (call, headers) -> {
                    served.complete(call);
                    return new ServerCall.Listener<>() {};
                })
                .build();
        grpc = LoopbackGrpc.start(new GrpcTransport(1), server -> server.addService(service));
        channel = grpc.channel();
        client = channel.newCall(declared, CallOptions.DEFAULT);
        client.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(FetchResponse response) {
                        received.add(response);
                    }
                },
                new Metadata());
    }

    @AfterEach
    void stop() {
        grpc.close();
    }

    /** Fails if a new version of gRPC makes the responses fall back to copies. */
    @Test
    void aFrozenClientHoldsLentBuffersUntilItReads() throws InterruptedException {
        send(Delivery.LEND);
        assertThat(released.availablePermits()).isLessThan(RESPONSES);

        receiveAll();

        released.acquire(RESPONSES);
    }

    @Test
    void aCancelledStreamGivesItsBuffersBack() throws InterruptedException {
        send(Delivery.LEND);

        client.cancel("gone", null);
        released.acquire(RESPONSES);
        sendOne(Delivery.LEND);

        released.acquire();
    }

    @Test
    void aClosedConnectionGivesItsBuffersBack() throws InterruptedException {
        send(Delivery.LEND);

        channel.shutdownNow();

        released.acquire(RESPONSES);
    }

    @Test
    void aFrozenClientHoldsNoCopiedBuffers() throws InterruptedException {
        send(Delivery.COPY);
        assertThat(released.availablePermits()).isEqualTo(RESPONSES);

        receiveAll();
    }

    @ParameterizedTest
    @EnumSource
    void aCompressedResponseIsCopied(Delivery delivery) throws InterruptedException {
        served.join().setCompression("gzip");
        served.join().sendHeaders(new Metadata());
        sendOne(delivery);
        assertThat(released.availablePermits()).isOne();

        client.request(1);

        assertThat(received.take().equals(MESSAGE)).isTrue();
    }

    private void send(Delivery delivery) {
        served.join().sendHeaders(new Metadata());
        for (int i = 0; i < RESPONSES; i++) {
            sendOne(delivery);
        }
    }

    private void sendOne(Delivery delivery) {
        try (SerializedGrpcResponse response = new SerializedGrpcResponse(PARTS, delivery, released::release)) {
            assertThat(SerializedGrpcResponse.sizeOf(response)).isEqualTo(MESSAGE.getSerializedSize());
            served.join().sendMessage(response);
        }
    }

    private void receiveAll() throws InterruptedException {
        for (int i = 0; i < RESPONSES; i++) {
            client.request(1);
            assertThat(received.take().equals(MESSAGE))
                    .as("response %d is intact", i)
                    .isTrue();
        }
    }
}
