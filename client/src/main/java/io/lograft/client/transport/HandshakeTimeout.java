package io.lograft.client.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketTimeoutException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A Netty handler that fails a connection whose peer accepts it but sends nothing, such as a tunnel whose other end is
 * gone. gRPC has no timeout for that, so its streams would wait forever. Owned by: the connection's loop.
 */
final class HandshakeTimeout extends ChannelInboundHandlerAdapter {
    /** A broker rate-limits new connections, so its first response can take several seconds. */
    static final int SECONDS = 20;

    private Future<?> timer;

    @Override
    public void channelActive(ChannelHandlerContext context) {
        timer = context.executor().schedule(() -> fail(context), SECONDS, TimeUnit.SECONDS);
        context.fireChannelActive();
    }

    private static void fail(ChannelHandlerContext context) {
        context.fireExceptionCaught(new SocketTimeoutException(context.channel().remoteAddress()
                + " accepted the connection, but sent nothing for " + SECONDS + " s"));
        context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        context.pipeline().remove(this);
        context.fireChannelRead(bytes);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
