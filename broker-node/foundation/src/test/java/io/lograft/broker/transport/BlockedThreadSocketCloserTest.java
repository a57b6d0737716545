package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class BlockedThreadSocketCloserTest {
    private static final int HANG_MS = 30_000;

    static List<NetworkTransport> transports() {
        return NetworkTransport.ofThisMachine() == NetworkTransport.NIO
                ? List.of(NetworkTransport.NIO)
                : List.of(NetworkTransport.values());
    }

    @ParameterizedTest
    @MethodSource("transports")
    void theClientsOfABlockedThreadSeeTheirConnectionsEnd(NetworkTransport kind) throws Exception {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (GrpcTransport transport = new GrpcTransport(
                1, kind, ConnectionAdmission.unconfigured(), GrpcInboundRequestLimiter.TICK_INTERVAL)) {
            Channel port = listen(transport, () -> {
                blocked.complete(null);
                released.join();
            });
            try (Socket accepted = connect(port)) {
                blocked.get(HANG_MS, TimeUnit.MILLISECONDS);
                transport.blockedSockets().tick(true);
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);

                try (Socket waiting = connect(port)) {
                    tickUntilEnded(transport.blockedSockets(), waiting);
                }
            } finally {
                released.complete(null);
            }
        }
    }

    /** The kernel may queue a connection a moment after its client has seen it complete. */
    private static void tickUntilEnded(BlockedThreadSocketCloser closer, Socket client) throws Exception {
        CompletableFuture<Integer> read = CompletableFuture.supplyAsync(() -> {
            try {
                return client.getInputStream().read();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        while (!read.isDone()) {
            closer.tick(true);
            Thread.onSpinWait();
        }
        assertThat(read.get()).isEqualTo(-1);
    }

    /** The network thread runs the task once it has accepted a connection. */
    private static Channel listen(GrpcTransport transport, Runnable task) throws InterruptedException {
        return transport
                .plainServer()
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection.eventLoop().execute(task);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }

    private static Socket connect(Channel port) throws IOException {
        Socket client =
                new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) port.localAddress()).getPort());
        client.setSoTimeout(HANG_MS);
        return client;
    }
}
