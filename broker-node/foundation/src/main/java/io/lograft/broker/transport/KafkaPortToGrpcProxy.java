package io.lograft.broker.transport;

import io.lograft.broker.access.CallerIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Proxies a connection from a Kafka listener to the gRPC port, because gRPC's server cannot adopt a connection that
 * another server has accepted. Each side is read only while the other is writable. It is the last handler in the
 * connection's pipeline. Owned by: the connection's network loop.
 */
final class KafkaPortToGrpcProxy extends ChannelInboundHandlerAdapter {
    private final ProxiedClientAddresses proxiedAddresses;
    private final InetSocketAddress target;
    private final Optional<CallerIdentity> saslIdentity;
    private final List<Object> early = new ArrayList<>();

    KafkaPortToGrpcProxy(
            ProxiedClientAddresses proxiedAddresses, InetSocketAddress target, Optional<CallerIdentity> saslIdentity) {
        this.saslIdentity = saslIdentity;
        this.proxiedAddresses = proxiedAddresses;
        this.target = target;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        early.add(bytes);
        if (early.size() == 1) {
            Channel client = context.channel();
            client.config().setAutoRead(false);
            new Bootstrap()
                    .group(client.eventLoop())
                    .channel(client.getClass())
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(new Pipe(client))
                    .connect(target)
                    .addListener((ChannelFutureListener) connected -> begin(client, connected));
        }
    }

    private void begin(Channel client, ChannelFuture connected) {
        Channel upstream = connected.channel();
        if (!connected.isSuccess() || !client.isActive()) {
            early.forEach(ReferenceCountUtil::release);
            early.clear();
            upstream.close();
            client.close();
            return;
        }
        proxiedAddresses.add(client, upstream, saslIdentity);
        client.pipeline().replace(this, null, new Pipe(upstream));
        client.config().setAutoRead(true);
        early.forEach(upstream::writeAndFlush);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext broken, Throwable cause) {
        broken.close();
    }

    private static final class Pipe extends ChannelInboundHandlerAdapter {
        private final Channel other;

        private Pipe(Channel other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            other.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext own) {
            other.config().setAutoRead(own.channel().isWritable());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ended) {
            other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext broken, Throwable cause) {
            broken.close();
        }
    }
}
