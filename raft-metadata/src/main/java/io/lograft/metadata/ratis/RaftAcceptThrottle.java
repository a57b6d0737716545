package io.lograft.metadata.ratis;

import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * Stops accepting connections on the Raft port while the worker threads are behind. Ratis accepts on a separate thread,
 * which could exhaust the file descriptors before {@link RaftConnectionLimiter} has checked the connections. Owned by:
 * the accepting thread.
 */
final class RaftAcceptThrottle extends ChannelInboundHandlerAdapter {
    private static final int UNSEEN_MAX = 8;

    private int unseen;

    private RaftAcceptThrottle() {}

    /** A listening socket of the kind that Ratis chooses for its threads. */
    static ServerChannel newPort() {
        ServerChannel port = Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        port.pipeline().addFirst(new RaftAcceptThrottle());
        return port;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object accepted) {
        // This queues the connection's setup at a worker, so the task below runs after it.
        port.fireChannelRead(accepted);
        Channel connection = (Channel) accepted;
        if (connection.isOpen()) {
            count(port, 1);
            connection.eventLoop().execute(() -> port.executor().execute(() -> count(port, -1)));
        }
    }

    private void count(ChannelHandlerContext port, int change) {
        unseen += change;
        port.channel().config().setAutoRead(unseen < UNSEEN_MAX);
    }
}
