package io.lograft.broker.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the gRPC connection of a client that has opted in to heartbeats and then sends nothing. This releases the
 * records of a frozen queue worker, and the partitions of a frozen group member.
 *
 * <p>Any received bytes count as a heartbeat, including the gRPC pings that some clients send while their application
 * is blocked. The broker does not simply ping every client, because a busy single-threaded client could not respond.
 *
 * <p>Owned by: the connection's network loop.
 */
final class ClientHeartbeatMonitor extends Http2FrameListenerDecorator {
    /** The header with which a call opts in to heartbeats. Its value is the timeout in milliseconds, or "true". */
    static final String HEADER = "lograft-heartbeats";

    // Ticks of a second are counted instead of time, so that a pause of the broker itself is not mistaken for silence.
    private static final int SILENT_TICKS_DEFAULT = 30;
    private static final int SILENT_TICKS_MAX = 3_600;
    private static final Pattern MILLISECONDS = Pattern.compile("[0-9]{1,18}");

    private static final Logger LOG = LoggerFactory.getLogger(ClientHeartbeatMonitor.class);

    private final Http2ConnectionHandler http2;
    private final Duration tickInterval;
    /** How many silent ticks each stream allows. */
    private final Map<Integer, Integer> heartbeatStreams = new HashMap<>();

    private boolean isWatching;
    private int silentTicks;

    private ClientHeartbeatMonitor(Http2ConnectionHandler http2, Duration tickInterval) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.tickInterval = tickInterval;
    }

    /** Puts a listener in front of gRPC's own. */
    static void install(Http2ConnectionHandler http2, Duration tickInterval) {
        http2.decoder().frameListener(new ClientHeartbeatMonitor(http2, tickInterval));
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
                expectHeartbeats(reading, streamId, allowedTicks(header.getValue()));
            }
        }
        super.onHeadersRead(reading, streamId, headers, dependency, weight, isExclusive, padding, isEnd);
    }

    /** Returns the timeout that the header's value asks for, in ticks. */
    static int allowedTicks(CharSequence value) {
        return MILLISECONDS.matcher(value).matches()
                ? Math.clamp(Math.ceilDiv(Long.parseLong(value.toString()), 1_000), 1, SILENT_TICKS_MAX)
                : SILENT_TICKS_DEFAULT;
    }

    private void expectHeartbeats(ChannelHandlerContext context, int streamId, int allowedTicks) {
        heartbeatStreams.put(streamId, allowedTicks);
        if (!isWatching) {
            isWatching = true;
            context.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext first, Object bytes) {
                    silentTicks = 0;
                    first.fireChannelRead(bytes);
                }
            });
            scheduleTick(context);
        }
    }

    private void scheduleTick(ChannelHandlerContext context) {
        context.executor().schedule(() -> tick(context), tickInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void tick(ChannelHandlerContext context) {
        if (!context.channel().isActive()) {
            return;
        }
        heartbeatStreams.keySet().removeIf(id -> http2.connection().stream(id) == null);
        if (heartbeatStreams.isEmpty() || ++silentTicks <= Collections.min(heartbeatStreams.values())) {
            scheduleTick(context);
            return;
        }
        LOG.info(
                "closing the connection from {}: no heartbeat for {} s",
                context.channel().remoteAddress(),
                silentTicks - 1);
        // The handlers of HTTP/2 and TLS would wait for the client.
        context.pipeline().firstContext().close();
    }
}
