package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/** Closes connections below gRPC, which would wait for their streams for ever. For any thread. */
final class Closings {
    /** A call under way has so long to end, while brokers reconnect to each other as well. */
    private static final long GRACE_MS = 5_000;

    private Closings() {}

    /** gRPC sends new calls elsewhere, and those under way get a moment to end. */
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
