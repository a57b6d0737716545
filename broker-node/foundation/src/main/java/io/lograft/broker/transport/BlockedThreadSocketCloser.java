package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts down the sockets of a blocked network thread, which can neither serve nor close its connections. A Kafka client
 * would otherwise wait for its request timeout before it looks for the new leader.
 *
 * <p>Only the socket is shut down here. The blocked thread closes the Netty channel once it runs again. Netty's own
 * methods would wait for that thread, so this class uses the native socket or the JDK's channel beneath them.
 */
public final class BlockedThreadSocketCloser {
    /** The interval between calls of {@link #tick}. A thread that runs no task within it counts as blocked. */
    public static final long TICK_INTERVAL_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(BlockedThreadSocketCloser.class);
    private static final int REFUSALS_PER_TICK_MAX = 4_096;

    /** Room for the length, address, scope and port that Netty stores for an accepted connection. */
    private static final int ADDRESS_BYTES = 26;

    private final Set<Channel> ports = ConcurrentHashMap.newKeySet();
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

    /** The threads that have not run the ping of an earlier tick. */
    private final Set<EventLoop> silent = ConcurrentHashMap.newKeySet();

    /** Owned by the thread that calls {@link #tick}. */
    private boolean wasStalled;

    /** Follows a listening socket and the connections that it accepts. Any thread. */
    ServerChannel register(ServerChannel port) {
        keepWhileOpen(port, ports);
        port.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                context.fireChannelRead(accepted);
                keepWhileOpen((Channel) accepted, connections);
            }
        });
        return port;
    }

    private static void keepWhileOpen(Channel channel, Set<Channel> open) {
        if (channel.isOpen()) {
            open.add(channel);
            channel.closeFuture().addListener(closed -> open.remove(channel));
        }
    }

    /**
     * Ends all connections when the stall begins, because any of them may wait for a partition on the blocked thread.
     * After that it ends only those of blocked threads, so the other threads can still serve.
     *
     * @param isStalled a network thread is blocked, and the broker's leaderships have been moved away for that
     */
    public void tick(boolean isStalled) {
        boolean isNew = isStalled && !wasStalled;
        wasStalled = isStalled;
        if (!isStalled) {
            return;
        }
        if (isNew) {
            LOG.warn("shutting down {} connections, because a network thread is blocked", connections.size());
        }
        Set<EventLoop> blocked = Set.copyOf(silent);
        for (Channel connection : List.copyOf(connections)) {
            if (isNew || blocked.contains(connection.eventLoop())) {
                connections.remove(connection);
                shutDown(connection);
            } else {
                ping(connection.eventLoop());
            }
        }
        for (Channel port : ports) {
            if (port.isActive() && blocked.contains(port.eventLoop())) {
                refuseWaiting(port);
            } else if (port.isActive()) {
                ping(port.eventLoop());
            }
        }
    }

    private void ping(EventLoop thread) {
        if (silent.add(thread)) {
            thread.execute(() -> silent.remove(thread));
        }
    }

    /** The input stays open, so that the thread learns of the client's close in the usual way. */
    private static void shutDown(Channel connection) {
        try {
            if (connection instanceof UnixChannel unix) {
                ((Socket) unix.fd()).shutdown(false, true);
            } else {
                ((SocketChannel) jdkChannelOf(connection)).shutdownOutput();
            }
        } catch (IOException | NotYetConnectedException gone) {
            LOG.debug("a connection of a blocked thread has ended already: {}", gone.toString());
        }
    }

    /** The kernel completes connections for a thread that accepts none, so their clients would wait too. */
    private static void refuseWaiting(Channel port) {
        try {
            for (int i = 0; i < REFUSALS_PER_TICK_MAX; i++) {
                if (!refuseOne(port)) {
                    return;
                }
            }
        } catch (IOException failed) {
            LOG.debug("cannot refuse the connections that wait for a blocked thread: {}", failed.toString());
        }
    }

    /** Returns false if no connection waits. */
    private static boolean refuseOne(Channel port) throws IOException {
        if (port instanceof UnixChannel unix) {
            int accepted = ((Socket) unix.fd()).accept(new byte[ADDRESS_BYTES]);
            if (accepted >= 0) {
                new FileDescriptor(accepted).close();
            }
            return accepted >= 0;
        }
        try (SocketChannel accepted = ((ServerSocketChannel) jdkChannelOf(port)).accept()) {
            return accepted != null;
        }
    }

    private static SelectableChannel jdkChannelOf(Channel channel) {
        return ((AbstractNioChannel) channel).unsafe().ch();
    }
}
