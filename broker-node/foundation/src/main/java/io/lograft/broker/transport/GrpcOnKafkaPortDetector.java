package io.lograft.broker.transport;

import io.lograft.broker.access.CallerIdentity;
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
 * Detects gRPC clients that connect to a Kafka port, and proxies them to the gRPC port. Users give the Kafka address to
 * all their tools, and behind a port mapping no other address may be reachable. A connection that does not start like
 * HTTP/2 is left alone.
 *
 * <p>A client may also authenticate with Kafka's SASL first, and switch to gRPC right afterwards. Its gRPC calls then
 * run as the authenticated user. Lograft's versions of Kafka's command-line tools need this, because they call gRPC
 * with the settings of a Kafka client.
 *
 * <p>Sits in the Netty pipeline of one connection, before the Kafka protocol's handlers. Owned by: the connection's
 * network loop.
 */
public final class GrpcOnKafkaPortDetector extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<GrpcOnKafkaPortDetector> FIRST = AttributeKey.valueOf("detour");

    /** "PRI ", with which every HTTP/2 connection begins. */
    private static final int HTTP_2 = 0x50524920;

    /** The ALPN extension with which a TLS ClientHello requests only HTTP/2. */
    private static final byte[] ASKS_FOR_HTTP_2 = {0, 16, 0, 5, 0, 3, 2, 'h', '2'};

    private final ProxiedClientAddresses proxiedAddresses;
    private final InetSocketAddress grpc;
    private final Optional<CallerIdentity> saslIdentity;

    GrpcOnKafkaPortDetector(
            ProxiedClientAddresses proxiedAddresses, InetSocketAddress grpc, Optional<CallerIdentity> saslIdentity) {
        this.proxiedAddresses = proxiedAddresses;
        this.grpc = grpc;
        this.saslIdentity = saslIdentity;
    }

    /** Returns a detector for the first bytes after authentication, or empty if the connection started without one. */
    public static Optional<ChannelHandler> after(Channel connection, CallerIdentity who) {
        return Optional.ofNullable(connection.attr(FIRST).get())
                .map(first -> new GrpcOnKafkaPortDetector(first.proxiedAddresses, first.grpc, Optional.of(who)));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(FIRST).setIfAbsent(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ChannelPipeline pipeline = context.pipeline();
        if (isGrpc((ByteBuf) message)) {
            // The connection keeps the TLS session over which it authenticated.
            pipeline.toMap().values().stream()
                    .filter(handler -> handler != this && !(handler instanceof SslHandler))
                    .forEach(pipeline::remove);
            ConnectionPermit.of(context.channel()).ifPresent(ConnectionPermit::markProxied);
            pipeline.addLast(new KafkaPortToGrpcProxy(proxiedAddresses, grpc, saslIdentity));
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
