package io.lograft.broker.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A listening TCP port on the broker's network loops. */
public final class TcpListener implements AutoCloseable {
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Channel listening;

    /** Listens from now on; {@code accepted} sets up each connection. */
    public TcpListener(ServerBootstrap bootstrap, InetSocketAddress address, Consumer<Channel> accepted)
            throws IOException {
        ChannelFuture bound = bootstrap
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connections.add(connection);
                        accepted.accept(connection);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bound.cause() instanceof IOException taken ? taken : new IOException(bound.cause());
        }
        listening = bound.channel();
    }

    public int number() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Stops listening, and leaves the existing connections open. */
    public void stopAccepting() {
        listening.close().awaitUninterruptibly();
    }

    /** Begins to close the present connections. New ones are accepted. */
    public void disconnectAll() {
        connections.close();
    }

    /** Stops listening, and closes all connections. */
    @Override
    public void close() {
        stopAccepting();
        connections.close().awaitUninterruptibly();
    }
}
