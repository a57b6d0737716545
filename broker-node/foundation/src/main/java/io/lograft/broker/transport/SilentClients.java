package io.lograft.broker.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the gRPC connection of a client that has opted in to heartbeats and then sends nothing, so that a frozen queue
 * worker loses its records.
 *
 * <p>Any bytes count, including the gRPC pings that some clients send while their application is blocked. The broker
 * does not ping every client, because a busy single-threaded one could not respond.
 *
 * <p>Owned by: the connection's network loop.
 */
final class SilentClients extends Http2FrameListenerDecorator {
    /** The header with which a call opts in to heartbeats. */
    static final String HEADER = "lograft-heartbeats";

    /** Ticks are counted instead of time, so that a pause of the broker itself is not mistaken for silence. */
    private static final int SILENT_LOOKS_MAX = 30;

    private static final Logger LOG = LoggerFactory.getLogger(SilentClients.class);

    private final Http2ConnectionHandler http2;
    private final Duration lookInterval;
    private final Set<Integer> promisingStreams = new HashSet<>();
    private boolean isWatching;
    private int silentLooks;

    private SilentClients(Http2ConnectionHandler http2, Duration lookInterval) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.lookInterval = lookInterval;
    }

    /** Puts a listener in front of gRPC's own. */
    static void watch(Http2ConnectionHandler http2, Duration lookInterval) {
        http2.decoder().frameListener(new SilentClients(http2, lookInterval));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext reading,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isEnd)
            throws Http2Exception {
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            if (HEADER.contentEquals(header.getKey())) {
                promised(reading, streamId);
            }
        }
        super.onHeadersRead(reading, streamId, headers, dependency, weight, isExclusive, padding, isEnd);
    }

    private void promised(ChannelHandlerContext context, int streamId) {
        promisingStreams.add(streamId);
        if (!isWatching) {
            isWatching = true;
            context.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext first, Object bytes) {
                    silentLooks = 0;
                    first.fireChannelRead(bytes);
                }
            });
            lookSoon(context);
        }
    }

    private void lookSoon(ChannelHandlerContext context) {
        context.executor().schedule(() -> look(context), lookInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void look(ChannelHandlerContext context) {
        if (!context.channel().isActive()) {
            return;
        }
        promisingStreams.removeIf(id -> http2.connection().stream(id) == null);
        if (promisingStreams.isEmpty() || ++silentLooks <= SILENT_LOOKS_MAX) {
            lookSoon(context);
            return;
        }
        LOG.info(
                "closing the connection from {}: no heartbeat for {} s",
                context.channel().remoteAddress(),
                SILENT_LOOKS_MAX);
        // The handlers of HTTP/2 and TLS would wait for the client.
        context.pipeline().firstContext().close();
    }
}
