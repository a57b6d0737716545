package io.lograft.broker.replica.runtime;

/** Times how long a deletion in a compacted log has waited for the upload of its records. Owned by: partition loop. */
final class UploadWait {
    private long awaitedEnd;
    private long sinceMs;
    private long endMs;

    /** Returns how much longer a deletion below {@code wantedEnd} must wait, or 0. The first call begins the wait. */
    long remainingMs(long wantedEnd, long uploadedEnd, long limitMs, long nowMs) {
        if (limitMs == 0 || wantedEnd <= uploadedEnd) {
            reset();
            return 0;
        }
        if (awaitedEnd <= uploadedEnd) {
            awaitedEnd = wantedEnd;
            sinceMs = nowMs;
        }
        endMs = sinceMs + limitMs;
        return Math.max(0, limitMs - (nowMs - sinceMs));
    }

    /** Returns the offset below which records wait for their upload, or 0. */
    long awaitedEnd() {
        return awaitedEnd;
    }

    /** Returns for how long the deletion still waits at most, or 0. */
    long leftMs(long nowMs) {
        return awaitedEnd == 0 ? 0 : Math.max(0, endMs - nowMs);
    }

    void reset() {
        awaitedEnd = 0;
    }
}
