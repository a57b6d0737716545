package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The HTTP port of a broker with TLS. The JDK's server speaks either TLS or plaintext, so it stands behind this, at loopback. */
public final class HttpFront implements AutoCloseable {
    /** Longer than the server behind waits, which never learns of a client that says nothing. */
    private static final int SILENT_SECONDS_MAX = 90;

    private final Channel port;

    public HttpFront(GrpcTransport transport, BrokerTls tls, InetSocketAddress address, InetSocketAddress server)
            throws IOException {
        ChannelFuture bound = transport
                .plainServer()
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection
                                .pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(SILENT_SECONDS_MAX),
                                        tls.forHttp(),
                                        new Carrier(transport.origins(), server));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bound.cause() instanceof IOException taken ? taken : new IOException(bound.cause());
        }
        port = bound.channel();
    }

    public int port() {
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    @Override
    public void close() {
        port.close().awaitUninterruptibly();
    }
}
