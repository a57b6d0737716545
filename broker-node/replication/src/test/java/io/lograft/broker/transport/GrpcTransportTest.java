package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.proto.v1.ReplicaAppend;
import io.lograft.proto.v1.ReplicateRequest;
import io.lograft.proto.v1.ReplicateResponse;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Two ends of this machine's loopback. */
final class GrpcTransportTest {

    /** Answers a follower with one batch. */
    private static final class Leader extends ReplicationServiceGrpc.ReplicationServiceImplBase {
        private final ByteString batch;

        private Leader(int batchBytes) {
            batch = ByteString.copyFrom(new byte[batchBytes]);
        }

        @Override
        public StreamObserver<ReplicateRequest> replicate(StreamObserver<ReplicateResponse> follower) {
            follower.onNext(ReplicateResponse.newBuilder()
                    .addAppends(ReplicaAppend.newBuilder().setRecords(batch))
                    .build());
            return new Ignored<>();
        }
    }

    private static class Ignored<T> implements StreamObserver<T> {
        @Override
        public void onNext(T message) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    /** It is as large as what the records of a batch may expand to, from a time when a leader took that. */
    @Test
    void aBatchThatIsThereAlreadyReplicatesHoweverLargeItIs() throws Exception {
        int batchBytes = (64 << 20) + 61;
        try (GrpcTransport transport = new GrpcTransport(2)) {
            Server server = transport
                    .server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new Leader(batchBytes))
                    .build()
                    .start();
            ManagedChannel channel = transport.channel("127.0.0.1", server.getPort());
            CompletableFuture<Integer> received = new CompletableFuture<>();
            ReplicationServiceGrpc.newStub(channel).replicate(new Ignored<>() {
                @Override
                public void onNext(ReplicateResponse message) {
                    received.complete(message.getAppends(0).getRecords().size());
                }

                @Override
                public void onError(Throwable failure) {
                    received.completeExceptionally(failure);
                }
            });
            assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo(batchBytes);
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void theLargestBatchFitsAMessageToABrokerOfTheFirstVersion() {
        ReplicateResponse alone = ReplicateResponse.newBuilder()
                .addAppends(ReplicaAppend.newBuilder()
                        .setTopicId(ByteString.copyFrom(new byte[16]))
                        .setPartition(Integer.MAX_VALUE)
                        .setLeaderEpoch(Integer.MAX_VALUE)
                        .setNumber(Long.MAX_VALUE)
                        .setFromOffset(Long.MAX_VALUE)
                        .setHighWatermark(Long.MAX_VALUE)
                        .setLogStartOffset(Long.MAX_VALUE)
                        .setRecords(ByteString.copyFrom(new byte[ProduceRules.BATCH_BYTES_LIMIT])))
                .build();
        assertThat(alone.getSerializedSize()).isLessThanOrEqualTo(GrpcTransport.MESSAGE_BYTES_MAX);
        assertThat(ProduceRules.of(Integer.MAX_VALUE).batchBytesMax()).isEqualTo(ProduceRules.BATCH_BYTES_LIMIT);
    }

    /** The large answer needs more than what the buffers between the two ports hold. */
    @Test
    void aGrpcClientIsServedAtThePortOfAnotherProtocolAndOthersStayThere() throws Exception {
        int batchBytes = 32 << 20;
        try (GrpcTransport transport = new GrpcTransport(2)) {
            Server server = transport
                    .server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new Leader(batchBytes))
                    .build()
                    .start();
            InetSocketAddress grpc = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
            InetSocketAddress other = (InetSocketAddress) transport
                    .plainServer()
                    .childHandler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel connection) {
                            connection.pipeline().addLast(transport.grpcDetector(grpc), new Echo());
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel()
                    .localAddress();
            ManagedChannel channel = transport.channel("127.0.0.1", other.getPort());
            CompletableFuture<Integer> received = new CompletableFuture<>();
            ReplicationServiceGrpc.newStub(channel).replicate(new Ignored<>() {
                @Override
                public void onNext(ReplicateResponse message) {
                    received.complete(message.getAppends(0).getRecords().size());
                }

                @Override
                public void onError(Throwable failure) {
                    received.completeExceptionally(failure);
                }
            });
            assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo(batchBytes);
            try (Socket plain = new Socket(other.getAddress(), other.getPort())) {
                plain.setSoTimeout(30_000);
                plain.getOutputStream().write("hello".getBytes(StandardCharsets.US_ASCII));
                assertThat(plain.getInputStream().readNBytes(5)).asString().isEqualTo("hello");
            }
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.writeAndFlush(bytes);
        }
    }
}
