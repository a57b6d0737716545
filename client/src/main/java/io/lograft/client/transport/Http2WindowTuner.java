package io.lograft.client.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Adapts the HTTP/2 receive windows of one connection to its bandwidth and round-trip time, which it measures with
 * pings under load. gRPC's own tuning would enlarge all streams' windows at once and permanently, which no memory
 * budget could cover. Owned by: the connection's network loop.
 */
public final class Http2WindowTuner extends Http2FrameListenerDecorator {
    private static final long PING = 0x4c6f6772616674L;
    private static final int PING_AFTER_BYTES = 256 << 10;

    /** Brokers allow no more pings than this. */
    private static final long PING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** A longer time is that of a queue on a slow link, which a larger window would only lengthen. */
    private static final long ROUND_TRIP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** A grown window is refilled when this share of it is left. */
    private static final float REFILL_SHARE = 0.75f;

    /** The memory for what streams may receive beyond their first windows. */
    public interface Memory {
        /** For streams that are read at once, or whose protocol has credit of its own. */
        Memory UNBOUNDED = new Memory() {
            @Override
            public boolean tryTake(long bytes) {
                return true;
            }

            @Override
            public void release(long bytes) {}
        };

        boolean tryTake(long bytes);

        void release(long bytes);

        /** The stream has ended, but its reader may not have taken these bytes yet. */
        default void releaseUnread(long bytes) {
            release(bytes);
        }
    }

    /** The window of a stream, or that of the connection. */
    private static final class Growth {
        private final Http2ReceiveWindowSizer window;
        private int heldBytes;
        private boolean isBehind;

        private Growth(long nowNs) {
            window = new Http2ReceiveWindowSizer(nowNs);
        }
    }

    private final Http2ConnectionHandler http2;
    private final DefaultHttp2LocalFlowController flow;
    private final Http2Connection.PropertyKey key;
    private final Memory memory;

    private long roundTripNs;
    private long bytesSincePing;
    private boolean isPingOpen;

    /** When the open ping left, or when the last one returned. */
    private long pingNs;

    private Http2WindowTuner(Http2ConnectionHandler http2, Memory memory) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.flow = (DefaultHttp2LocalFlowController) http2.decoder().flowController();
        this.key = http2.connection().newKey();
        this.memory = memory;
    }

    /** Puts a listener in front of gRPC's own. */
    public static Http2WindowTuner watch(Http2ConnectionHandler http2, Memory memory) {
        Http2WindowTuner windows = new Http2WindowTuner(http2, memory);
        http2.decoder().frameListener(windows);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                windows.closed(stream);
            }
        });
        return windows;
    }

    /** How much of the {@link Memory} the stream holds. */
    public int heldBytes(Http2Stream stream) {
        Growth growth = stream.getProperty(key);
        return growth == null ? 0 : growth.heldBytes;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isEnd)
            throws Http2Exception {
        long nowNs = context.executor().ticker().nanoTime();
        int bytes = data.readableBytes();
        pingIfDue(context, bytes, nowNs);
        if (roundTripNs > 0) {
            // The connection's window is refilled on arrival, so it holds no memory.
            Http2Stream all = http2.connection().connectionStream();
            resize(all, growthOf(all, nowNs).window.received(bytes, flow.initialWindowSize(all), roundTripNs, nowNs));
            fit(http2.connection().stream(streamId), bytes, nowNs);
        }
        return super.onDataRead(context, streamId, data, padding, isEnd);
    }

    private void pingIfDue(ChannelHandlerContext context, int bytes, long nowNs) {
        bytesSincePing += bytes;
        if (!isPingOpen
                && bytesSincePing >= PING_AFTER_BYTES
                && (roundTripNs == 0 || nowNs - pingNs >= PING_INTERVAL_NS)) {
            isPingOpen = true;
            pingNs = nowNs;
            http2.encoder().writePing(context, false, PING, context.newPromise());
        }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long payload) throws Http2Exception {
        if (payload != PING || !isPingOpen) {
            super.onPingAckRead(context, payload);
            return;
        }
        long nowNs = context.executor().ticker().nanoTime();
        // The answer waits behind data. If that wait counted, a grown window would be the reason for more growth.
        boolean hasGrown =
                flow.initialWindowSize(http2.connection().connectionStream()) > Http2ReceiveWindowSizer.BYTES_MIN;
        roundTripNs = Math.max(1, Math.min(nowNs - pingNs, hasGrown ? roundTripNs : ROUND_TRIP_NS_MAX));
        isPingOpen = false;
        pingNs = nowNs;
        bytesSincePing = 0;
    }

    private Growth growthOf(Http2Stream stream, long nowNs) {
        if (stream.getProperty(key) == null) {
            stream.setProperty(key, new Growth(nowNs));
        }
        return stream.getProperty(key);
    }

    private void fit(Http2Stream stream, int bytes, long nowNs) throws Http2Exception {
        Growth growth = growthOf(stream, nowNs);
        int sizeBytes = flow.initialWindowSize(stream);
        int unreadBytes = flow.unconsumedBytes(stream);
        growth.isBehind = unreadBytes > Http2ReceiveWindowSizer.BYTES_MIN;
        int wanted = growth.window.received(bytes, sizeBytes, roundTripNs, nowNs);
        if (unreadBytes > sizeBytes / 2) {
            // The reader is the limit, and not the link.
            wanted = Math.min(wanted, sizeBytes);
        }
        while (Http2ReceiveWindowSizer.BYTES_MIN + growth.heldBytes < wanted
                && memory.tryTake(Http2ReceiveWindowSizer.BYTES_MIN)) {
            growth.heldBytes += Http2ReceiveWindowSizer.BYTES_MIN;
        }
        resize(stream, Math.min(wanted, Http2ReceiveWindowSizer.BYTES_MIN + growth.heldBytes));

        // Credit cannot be taken back, so the memory of a smaller window is free only once the sender has used it.
        int neededBytes = Math.max(flow.initialWindowSize(stream), flow.windowSize(stream) + unreadBytes);
        while (growth.heldBytes >= neededBytes) {
            growth.heldBytes -= Http2ReceiveWindowSizer.BYTES_MIN;
            memory.release(Http2ReceiveWindowSizer.BYTES_MIN);
        }
    }

    private void resize(Http2Stream stream, int sizeBytes) throws Http2Exception {
        int change = sizeBytes - flow.initialWindowSize(stream);
        if (change != 0) {
            flow.incrementWindowSize(stream, change);
            flow.windowUpdateRatio(
                    stream, sizeBytes > Http2ReceiveWindowSizer.BYTES_MIN ? REFILL_SHARE : flow.windowUpdateRatio());
        }
    }

    private void closed(Http2Stream stream) {
        Growth growth = stream.removeProperty(key);
        if (growth == null || growth.heldBytes == 0) {
            return;
        }
        if (growth.isBehind) {
            memory.releaseUnread(growth.heldBytes);
        } else {
            memory.release(growth.heldBytes);
        }
    }
}
