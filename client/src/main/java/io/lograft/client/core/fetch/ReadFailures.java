package io.lograft.client.core.fetch;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Decides when the retried failures of one partition mean that it cannot be read. A failure of storage counts at once.
 * Others are normal during a failover, so they count only when they last. Owned by: client loop.
 */
final class ReadFailures {
    static final long LASTING_MS = 3_000;

    /**
     * A broker does not confirm a position at the end of a log. So reading is taken to work when nothing has failed for this
     * long, which is more than the pause before a retry and a relay's time to connect.
     */
    static final long RECOVERED_MS = 4_000;

    private Failure last;
    private long firstMs;
    private long lastMs;
    private boolean isOfLookUp;

    /** Records that a fetch was refused, or that its stream broke. */
    void fetchFailed(Failure failure, long nowMs) {
        if (last == null || nowMs - lastMs >= RECOVERED_MS) {
            firstMs = nowMs;
        }
        last = failure;
        lastMs = nowMs;
    }

    /** Records that the search for an offset has failed. It has been retried already, so it counts until it succeeds. */
    void lookUpFailed(Failure failure) {
        last = failure;
        isOfLookUp = true;
    }

    void clear() {
        last = null;
        isOfLookUp = false;
    }

    /** Returns why the partition cannot be read, or null. */
    Failure current(long nowMs) {
        if (last == null || last.code().isDenial()) {
            // A denial is thrown to the application.
            return null;
        }
        boolean isOfStorage =
                last.code() == ErrorCode.REMOTE_STORAGE_UNAVAILABLE || last.code() == ErrorCode.STORAGE_ERROR;
        boolean isLasting = lastMs - firstMs >= LASTING_MS && nowMs - lastMs < RECOVERED_MS;
        return isOfStorage || isOfLookUp || isLasting ? last : null;
    }
}
