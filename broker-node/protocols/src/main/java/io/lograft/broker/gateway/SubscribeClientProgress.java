package io.lograft.broker.gateway;

import io.lograft.proto.v1.SubscribeRequest;

/**
 * Decides how long a group waits for the client of a Subscribe stream. The broker polls on that client's behalf, so the
 * consumer's own poll interval cannot notice a handler that hangs. A client is busy while it has credit to give back,
 * and each request except a heartbeat shows progress. Pure. Owned by: the stream's thread.
 */
final class SubscribeClientProgress {
    private static final int RELEASE_MS_MIN = 5_000;
    private static final int RELEASE_MS_MAX = 300_000;

    private final SubscribeRequest.Start start;
    /** The credit that the client has used and not given back. */
    private long heldBytes;

    private long progressMs;

    SubscribeClientProgress(SubscribeRequest.Start start) {
        this.start = start;
    }

    /** Returns the longest time that {@link #releaseTimeoutMs} allows the client of this stream. */
    static long longestReleaseMs(SubscribeRequest.Start start) {
        return releaseTimeoutMs(start, RELEASE_MS_MAX);
    }

    void sent(long sizeBytes, long nowMs) {
        if (heldBytes == 0) {
            progressMs = nowMs;
        }
        heldBytes += sizeBytes;
    }

    void received(SubscribeRequest request, long nowMs) {
        heldBytes = Math.max(0, heldBytes - request.getCreditBytes());
        progressMs = nowMs;
    }

    /** Returns true if the client has been busy without progress for its whole poll interval. */
    boolean isStuck(long nowMs) {
        int intervalMs = start.getMaxPollIntervalMs();
        return intervalMs > 0 && heldBytes > 0 && nowMs - progressMs >= intervalMs;
    }

    /** Returns how long the client may take to release partitions that are revoked now. */
    long releaseTimeoutMs() {
        return releaseTimeoutMs(start, heldBytes);
    }

    private static long releaseTimeoutMs(SubscribeRequest.Start start, long heldBytes) {
        if (start.getReleaseTimeoutMs() > 0) {
            return start.getReleaseTimeoutMs();
        }
        if (start.getMaxPollIntervalMs() > 0) {
            return start.getMaxPollIntervalMs();
        }
        // The client may see the revocation only after the records before it, so each byte adds a millisecond.
        return Math.min(RELEASE_MS_MAX, RELEASE_MS_MIN + heldBytes);
    }
}
