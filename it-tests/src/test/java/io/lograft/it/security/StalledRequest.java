package io.lograft.it.security;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A large PublishOne over a network that carries only the first 14 of its 15 parts to the broker. */
final class StalledRequest implements AutoCloseable {
    private static final byte[] ZEROS = new byte[15 << 20];

    /** Opens the client's channel. */
    interface Connector {
        ManagedChannel connect(String address) throws IOException;
    }

    private final ManagedChannel channel;
    private final Socket client;
    private final Socket broker;
    private final Future<?> call;

    /** Sends 15 MiB as this user. */
    StalledRequest(int brokerPort, Path user) throws IOException {
        this(
                new Socket(InetAddress.getLoopbackAddress(), brokerPort),
                address -> SecureCluster.channel(address, user),
                ZEROS.length);
    }

    /** Returns once the request has stalled, or was refused. */
    StalledRequest(Socket broker, Connector connector, int valueBytes) throws IOException {
        this.broker = broker;
        PublishOneRequest request = PublishOneRequest.newBuilder()
                .setTopic("greedy")
                .setRecord(NewRecord.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(ZEROS, 0, valueBytes)))
                .build();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        CompletableFuture<Void> settled = new CompletableFuture<>();
        try (ServerSocket network = new ServerSocket(0, 1, loopback)) {
            channel = connector.connect("127.0.0.1:" + network.getLocalPort());
            var answer = LogServiceGrpc.newFutureStub(channel).publishOne(request);
            answer.addListener(() -> settled.complete(null), Runnable::run);
            call = answer;
            client = network.accept();
            client.setTcpNoDelay(true);
        }
        Thread.ofVirtual().start(() -> carry(broker, client, Long.MAX_VALUE, settled));
        Thread.ofVirtual().start(() -> carry(client, broker, valueBytes / 15 * 14L, settled));
        settled.join();
    }

    private static void carry(Socket from, Socket to, long bytesMax, CompletableFuture<Void> done) {
        byte[] buffer = new byte[64 << 10];
        try {
            int count = 0;
            for (long carried = 0; carried < bytesMax && count >= 0; carried += count) {
                to.getOutputStream().write(buffer, 0, count);
                count = from.getInputStream().read(buffer);
            }
            done.complete(null);
        } catch (IOException broken) {
            done.completeExceptionally(broken);
        }
    }

    /** The message with which the broker ends the call. */
    String awaitRefusal() {
        try {
            throw new AssertionError("a part of a request was answered with " + call.get());
        } catch (ExecutionException refused) {
            return GrpcErrors.of(refused.getCause()).message();
        } catch (InterruptedException stopped) {
            throw new AssertionError(stopped);
        }
    }

    @Override
    public void close() throws IOException {
        channel.shutdownNow();
        client.close();
        broker.close();
    }
}
