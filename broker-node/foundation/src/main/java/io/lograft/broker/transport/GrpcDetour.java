package io.lograft.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;

/**
 * Lets gRPC clients in by a port of another protocol. People give the one address that they know to all their tools,
 * and behind a mapped port it may be the only one that they reach. A connection that begins as HTTP/2 does is carried
 * byte by byte to the port for gRPC; any other stays where it is.
 *
 * <p>First in the pipeline of one connection. Owned by: the connection's network loop.
 */
final class GrpcDetour extends ChannelInboundHandlerAdapter {
    /** "PRI ", with which every HTTP/2 connection begins. */
    private static final int HTTP_2 = 0x50524920;

    /** The extension by which the first message of TLS asks for HTTP/2 and nothing else. */
    private static final byte[] ASKS_FOR_HTTP_2 = {0, 16, 0, 5, 0, 3, 2, 'h', '2'};

    private final TcpProxy toGrpc;

    GrpcDetour(TcpProxy toGrpc) {
        this.toGrpc = toGrpc;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ChannelPipeline pipeline = context.pipeline();
        if (isGrpc((ByteBuf) message)) {
            for (ChannelHandler handler = pipeline.last(); handler != null; handler = pipeline.last()) {
                pipeline.remove(handler);
            }
            Seat.of(context.channel()).ifPresent(Seat::carried);
            pipeline.addLast(toGrpc).fireChannelRead(message);
        } else {
            pipeline.remove(this);
            context.fireChannelRead(message);
        }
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
