package io.lograft.broker.transport;

import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The HTTP port of a broker with TLS. The JDK's server speaks either TLS or plaintext, so it stands behind this, at
 * loopback.
 */
public final class HttpFront implements AutoCloseable {
    /** Longer than the server behind waits, which never learns of a client that says nothing. */
    private static final int SILENT_SECONDS_MAX = 90;

    private final ServerPort port;

    public HttpFront(GrpcTransport transport, BrokerTls tls, InetSocketAddress address, InetSocketAddress server)
            throws IOException {
        port = new ServerPort(transport.plainServer(), address, connection -> {
            connection
                    .pipeline()
                    .addLast(
                            new ReadTimeoutHandler(SILENT_SECONDS_MAX),
                            tls.forHttp(),
                            new Carrier(transport.origins(), server));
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
