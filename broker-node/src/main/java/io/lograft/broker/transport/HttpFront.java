package io.lograft.broker.transport;

import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The HTTP port of a broker. The JDK's server speaks either TLS or plaintext and cannot limit connections by address,
 * so it stands behind this, at loopback.
 */
public final class HttpFront implements AutoCloseable {
    /** Longer than the server behind waits, which never learns of a client that says nothing. */
    private static final int SILENT_SECONDS_MAX = 90;

    private final ServerPort port;

    public HttpFront(
            GrpcTransport transport, Optional<BrokerTls> tls, InetSocketAddress address, InetSocketAddress server)
            throws IOException {
        port = new ServerPort(transport.plainServer(), address, connection -> {
            // A client such as netcat ends its half of the connection, and then waits for the answer.
            connection.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            connection.pipeline().addLast(new ReadTimeoutHandler(SILENT_SECONDS_MAX));
            tls.ifPresent(present -> connection.pipeline().addLast(present.forHttp()));
            connection.pipeline().addLast(new Carrier(transport.origins(), server));
            transport.doors().enterHttp(connection);
        });
    }

    public int port() {
        return port.number();
    }

    @Override
    public void close() {
        port.close();
    }
}
