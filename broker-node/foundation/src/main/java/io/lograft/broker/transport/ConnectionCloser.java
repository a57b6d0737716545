package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/**
 * Closes a broker's connections at the socket level, because gRPC's own close would wait forever for a connection's
 * open streams to end. Thread-safe.
 */
public final class ConnectionCloser {
    /** The time that calls in flight get to finish, while brokers also reconnect to each other. */
    private static final long GRACE_MS = 5_000;

    private ConnectionCloser() {}

    /** Starts a graceful close, so that gRPC sends new calls elsewhere, and forces it after the grace period. */
    static void closeGracefully(Channel connection) {
        connection.close();
        connection.eventLoop().schedule(() -> closeNow(connection), GRACE_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Closes a connection whose certificate is no longer valid, like {@link #closeGracefully}. It stays open for as long
     * as it has streams with renewed credentials.
     */
    static void closeLapsed(Channel connection) {
        connection.close();
        closeLaterUnlessNeeded(connection);
    }

    private static void closeLaterUnlessNeeded(Channel connection) {
        Runnable check = () -> {
            boolean isNeeded = ConnectionPermit.of(connection)
                    .map(ConnectionPermit::lapseAndIsNeeded)
                    .orElse(false);
            if (isNeeded && connection.isOpen()) {
                closeLaterUnlessNeeded(connection);
            } else {
                closeNow(connection);
            }
        };
        connection.eventLoop().schedule(check, GRACE_MS, TimeUnit.MILLISECONDS);
    }

    public static void closeNow(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first == null) {
            connection.close();
        } else {
            first.close();
        }
    }
}
