package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/** Closes connections at the socket level, because gRPC would wait forever for their streams to end. Thread-safe. */
final class Closings {
    /** The time that calls in flight get to finish, while brokers also reconnect to each other. */
    private static final long GRACE_MS = 5_000;

    private Closings() {}

    /** Starts a graceful close, so that gRPC sends new calls elsewhere, and forces it after the grace period. */
    static void soon(Channel connection) {
        connection.close();
        connection.eventLoop().schedule(() -> now(connection), GRACE_MS, TimeUnit.MILLISECONDS);
    }

    static void now(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first == null) {
            connection.close();
        } else {
            first.close();
        }
    }
}
