package io.lograft.broker.transport;

import io.lograft.broker.access.Identity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Lets gRPC clients in by a port of another protocol. People give the one address that they know to all their tools,
 * and behind a mapped port it may be the only one that they reach. A connection that begins as HTTP/2 does is carried
 * byte by byte to the port for gRPC; any other stays where it is.
 *
 * <p>A client gets a second chance right after it has signed in by SASL, and is that user at the gRPC port then. Kafka's
 * commands need this, because they call gRPC with the settings of a Kafka client.
 *
 * <p>In the pipeline of one connection, before the handlers of its protocol. Owned by: the connection's network loop.
 */
public final class GrpcDetour extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<GrpcDetour> FIRST = AttributeKey.valueOf("detour");

    /** "PRI ", with which every HTTP/2 connection begins. */
    private static final int HTTP_2 = 0x50524920;

    /** The extension by which the first message of TLS asks for HTTP/2 and nothing else. */
    private static final byte[] ASKS_FOR_HTTP_2 = {0, 16, 0, 5, 0, 3, 2, 'h', '2'};

    private final ProxiedAddresses proxiedAddresses;
    private final InetSocketAddress grpc;
    private final Optional<Identity> signedIn;

    GrpcDetour(ProxiedAddresses proxiedAddresses, InetSocketAddress grpc, Optional<Identity> signedIn) {
        this.proxiedAddresses = proxiedAddresses;
        this.grpc = grpc;
        this.signedIn = signedIn;
    }

    /** The detour for the first bytes after a sign-in. Empty for a connection that had none at its start. */
    public static Optional<ChannelHandler> after(Channel connection, Identity who) {
        return Optional.ofNullable(connection.attr(FIRST).get())
                .map(first -> new GrpcDetour(first.proxiedAddresses, first.grpc, Optional.of(who)));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(FIRST).setIfAbsent(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ChannelPipeline pipeline = context.pipeline();
        if (isGrpc((ByteBuf) message)) {
            // The connection keeps the TLS that it has signed in over.
            pipeline.toMap().values().stream()
                    .filter(handler -> handler != this && !(handler instanceof SslHandler))
                    .forEach(pipeline::remove);
            ConnectionPermit.of(context.channel()).ifPresent(ConnectionPermit::carried);
            pipeline.addLast(new TcpProxy(proxiedAddresses, grpc, signedIn));
        }
        pipeline.remove(this);
        context.fireChannelRead(message);
    }

    private static boolean isGrpc(ByteBuf first) {
        if (first.readableBytes() < Integer.BYTES) {
            return false;
        }
        return first.getInt(first.readerIndex()) == HTTP_2
                || (BrokerTls.isHandshake(first)
                        && ByteBufUtil.indexOf(Unpooled.wrappedBuffer(ASKS_FOR_HTTP_2), first) >= 0);
    }
}
