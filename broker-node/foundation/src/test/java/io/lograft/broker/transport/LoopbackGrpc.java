package io.lograft.broker.transport;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.UnaryOperator;

/** A gRPC server on a free port of loopback, and a channel to it. Closing it closes the transport, too. */
public record LoopbackGrpc(GrpcTransport transport, Server server, ManagedChannel channel) implements AutoCloseable {

    public static LoopbackGrpc start(GrpcTransport transport, UnaryOperator<NettyServerBuilder> services)
            throws IOException {
        Server server = services.apply(transport.server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                .build()
                .start();
        return new LoopbackGrpc(transport, server, transport.channel("127.0.0.1", server.getPort()));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
        transport.close();
    }
}
