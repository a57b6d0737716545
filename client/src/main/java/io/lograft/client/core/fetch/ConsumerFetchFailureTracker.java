package io.lograft.client.core.fetch;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Decides when a partition counts as unreadable for an SDK consumer that keeps retrying failed fetches. A storage error
 * counts at once. Other errors are normal during a failover, so they count only if they keep recurring.
 * {@link io.lograft.client.core.ClientWarningRateLimiter} issues a warning once the partition has been unreadable for a
 * while. Owned by: client loop.
 */
final class ConsumerFetchFailureTracker {
    static final long RECURRING_MS = 3_000;

    /**
     * A broker does not confirm a position at the end of a log. So reading is taken to work when nothing has failed for this
     * long, which is more than the pause before a retry and a relay's time to connect.
     */
    static final long RECOVERED_MS = 4_000;

    /** Null while the failures do not count yet. */
    private Failure reported;

    private long firstMs;
    private long expiresMs = Long.MIN_VALUE;

    /** Records that a fetch was refused, or that its stream broke. */
    void fetchFailed(Failure failure, long nowMs) {
        if (nowMs >= expiresMs) {
            firstMs = nowMs;
        }
        if (failure.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE || failure.code() == ErrorCode.STORAGE_ERROR) {
            reportUntilCleared(failure);
        } else {
            reported = nowMs - firstMs >= RECURRING_MS ? failure : null;
            expiresMs = nowMs + RECOVERED_MS;
        }
    }

    /** Records a failure whose end the reader will notice, because an answer is due. */
    void reportUntilCleared(Failure failure) {
        reported = failure;
        expiresMs = Long.MAX_VALUE;
    }

    /** Records that the reader stops retrying. A slow application pauses all the time, so a short pause changes nothing. */
    void paused(long nowMs) {
        expiresMs = Math.min(expiresMs, nowMs + RECOVERED_MS);
    }

    void clear() {
        expiresMs = Long.MIN_VALUE;
    }

    /** Returns why the reader cannot read, or null. */
    Failure current(long nowMs) {
        return nowMs < expiresMs ? reported : null;
    }
}
