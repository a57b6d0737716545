package io.lograft.it.security;

import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Opens connections to a test's broker, and closes them all at the end. An open cluster counts each address as a user, so
 * each connection comes from a loopback address of its own.
 */
final class LoopbackUsers implements AutoCloseable {
    /** Small buffers leave unread responses with the broker. */
    private static final int BUFFER_BYTES = 16 << 10;

    private final List<Closeable> open = new ArrayList<>();
    private int userCount;

    Socket socket(int port) throws IOException {
        Socket socket = keep(new Socket());
        socket.setReceiveBufferSize(BUFFER_BYTES);
        socket.setTcpNoDelay(true);
        socket.bind(nextAddress());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    ManagedChannel channel(int port, Metadata headers) throws IOException {
        SocketAddress from = nextAddress();
        ManagedChannel channel = plain("127.0.0.1:" + port, headers)
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return from;
                    }
                })
                .build();
        open.add(channel::shutdownNow);
        return channel;
    }

    /** Sends most of so many gRPC requests of this size, all at the same time. */
    void stallRequests(int port, Metadata headers, int count, int bytes) throws IOException {
        List<FutureTask<StalledRequest>> sends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = socket(port);
            sends.add(new FutureTask<>(() -> new StalledRequest(
                    socket, address -> plain(address, headers).build(), bytes)));
            Thread.startVirtualThread(sends.getLast());
        }
        Eventually.holds(
                Operator.WAIT, "the requests are sent", () -> sends.stream().allMatch(Future::isDone));
        Throwable failure = null;
        for (FutureTask<StalledRequest> send : sends) {
            if (send.state() == Future.State.SUCCESS) {
                open.add(send.resultNow()::close);
            } else {
                failure = send.exceptionNow();
            }
        }
        if (failure != null) {
            throw new IOException("a connection has ended before its request stalled", failure);
        }
    }

    private static NettyChannelBuilder plain(String address, Metadata headers) {
        return NettyChannelBuilder.forTarget(address)
                .usePlaintext()
                .flowControlWindow(4 * BUFFER_BYTES)
                .maxInboundMessageSize(16 << 20)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private <T extends Closeable> T keep(T connection) {
        open.add(connection);
        return connection;
    }

    private SocketAddress nextAddress() throws IOException {
        userCount++;
        byte[] address = {127, 0, (byte) (1 + userCount / 250), (byte) (1 + userCount % 250)};
        return new InetSocketAddress(InetAddress.getByAddress(address), 0);
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            open.removeLast().close();
        }
    }
}
