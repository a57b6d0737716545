package io.lograft.client.transport;

import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.function.Consumer;

/**
 * Tunes HTTP/2 frames, windows and socket buffers for record batches, in both clients and brokers. By default HTTP/2
 * and Netty use pieces of 16 to 64 KiB, whose overhead costs more CPU time than their bytes.
 */
public final class Http2Tuning {
    /** Each window begins at this size, and {@link Http2WindowTuner} lets it grow. */
    public static final int FLOW_CONTROL_WINDOW_BYTES = 1 << 20;

    public static final int FRAME_BYTES_MAX = 256 << 10;
    private static final int READS_PER_TURN = 4;

    /** HTTP/2 hands the socket no more than the upper mark at a time. */
    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(512 << 10, 1 << 20);

    /** A frame that trickles in must not hold a buffer for each of its bytes. */
    static final int PIECES_MAX = 16;

    private Http2Tuning() {}

    /** Tunes a client whose sockets come from the factory. */
    public static NettyChannelBuilder applyTo(NettyChannelBuilder client, ChannelFactory<Channel> sockets) {
        return applyTo(client, sockets, Http2WindowTuner.Memory.UNBOUNDED);
    }

    /** Tunes a client that may leave its streams unread, so that its windows grow only within {@code memory}. */
    public static NettyChannelBuilder applyTo(
            NettyChannelBuilder client, ChannelFactory<Channel> sockets, Http2WindowTuner.Memory memory) {
        return client.flowControlWindow(FLOW_CONTROL_WINDOW_BYTES).channelFactory(() -> {
            Channel connection = tuned(sockets.newChannel());
            allowLargeFrames(connection);
            connection
                    .pipeline()
                    .addFirst(new OnceHttp2(
                            http2 -> Http2WindowTuner.watch((Http2ConnectionHandler) http2.handler(), memory)));
            connection.pipeline().addFirst(new HandshakeTimeout());
            return connection;
        });
    }

    /**
     * Tunes a server whose listening sockets come from the factory.
     *
     * @param accepted gets each connection before it is registered with its loop
     */
    public static NettyServerBuilder applyTo(
            NettyServerBuilder server, ChannelFactory<ServerChannel> sockets, Consumer<Channel> accepted) {
        return server.flowControlWindow(FLOW_CONTROL_WINDOW_BYTES).channelFactory(() -> {
            ServerChannel listening = sockets.newChannel();
            listening.pipeline().addLast(new Acceptor(accepted));
            return listening;
        });
    }

    private static Channel tuned(Channel connection) {
        connection
                .config()
                .setWriteBufferWaterMark(UNSENT_BYTES)
                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2 << 10, FRAME_BYTES_MAX)
                        .maxMessagesPerRead(READS_PER_TURN));
        return connection;
    }

    /** Lets the peer send large frames after the next read. Each is buffered until it is complete. */
    public static void allowLargeFrames(Channel connection) {
        connection.pipeline().addFirst(new OnceHttp2(Http2Tuning::askForLargeFrames));
    }

    /** gRPC has no option for the size of frames, so the peer is told by a second SETTINGS frame. */
    private static void askForLargeFrames(ChannelHandlerContext http2) {
        Http2ConnectionHandler handler = (Http2ConnectionHandler) http2.handler();
        handler.setCumulator(Http2Tuning::joined);
        handler.encoder().writeSettings(http2, new Http2Settings().maxFrameSize(FRAME_BYTES_MAX), http2.newPromise());
    }

    /** Joins the reads of a frame by reference; Netty would copy each read that follows an unfinished frame. */
    static ByteBuf joined(ByteBufAllocator allocator, ByteBuf before, ByteBuf read) {
        ByteBuf all = ByteToMessageDecoder.COMPOSITE_CUMULATOR.cumulate(allocator, before, read);
        if (!(all instanceof CompositeByteBuf pieces) || pieces.numComponents() <= PIECES_MAX) {
            return all;
        }
        try {
            return allocator.buffer(all.readableBytes()).writeBytes(all);
        } finally {
            all.release();
        }
    }

    private static final class Acceptor extends ChannelInboundHandlerAdapter {
        private final Consumer<Channel> accepted;

        private Acceptor(Consumer<Channel> accepted) {
            this.accepted = accepted;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object connection) {
            accepted.accept(tuned((Channel) connection));
            context.fireChannelRead(connection);
        }
    }

    /** Takes a step after the next read, once HTTP/2 has begun. */
    private static final class OnceHttp2 extends ChannelInboundHandlerAdapter {
        private final Consumer<ChannelHandlerContext> step;

        private OnceHttp2(Consumer<ChannelHandlerContext> step) {
            this.step = step;
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            ChannelHandlerContext http2 = context.pipeline().context(Http2ConnectionHandler.class);
            if (http2 != null) {
                step.accept(http2);
                context.pipeline().remove(this);
            }
            // Flushes what the step has written, too.
            context.fireChannelReadComplete();
        }
    }
}
