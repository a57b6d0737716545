package io.lograft.broker.kafka.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Measures for how long a client has taken no byte of the responses that wait for it. A client on a slow link keeps taking
 * some, so it never counts as one that does not read. Owned by: the connection's network loop.
 */
final class UnreadResponseTimer {
    private long unsentBytes;
    private long sinceNs;
    private volatile long durationMs;

    /** Looks at the connection, and returns true if it has unsent bytes. */
    boolean sample(Channel connection) {
        // Netty subtracts a buffer only once all of it is sent.
        ChannelOutboundBuffer unsent = connection.unsafe().outboundBuffer();
        long bytes = unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress();
        long nowNs = bytes == 0 ? 0 : connection.eventLoop().ticker().nanoTime();
        if (bytes == 0 || bytes != unsentBytes) {
            unsentBytes = bytes;
            sinceNs = nowNs;
        }
        durationMs = TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
        return bytes > 0;
    }

    /** Returns the time as of the last sample. Any thread. */
    long durationMs() {
        return durationMs;
    }
}
