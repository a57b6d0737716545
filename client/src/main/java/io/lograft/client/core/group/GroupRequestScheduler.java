package io.lograft.client.core.group;

import io.lograft.model.Backoff;

/**
 * Decides when an SDK consumer sends its next request to the group coordinator. Requests are numbered, and only the
 * response to the newest is awaited. Owned by: the client's event loop.
 */
final class GroupRequestScheduler {
    private static final int LEAVE_ATTEMPTS_MAX = 5;

    private long number;
    private boolean isInFlight;
    private long dueMs;
    private int failures;

    /** When the next request is due; Long.MAX_VALUE while an answer is awaited. */
    long dueMs() {
        return isInFlight ? Long.MAX_VALUE : dueMs;
    }

    /** Counts a request as sent, and returns its number. */
    long begin() {
        isInFlight = true;
        return ++number;
    }

    long newestNumber() {
        return number;
    }

    boolean awaits(long requestNumber) {
        return isInFlight && requestNumber == number;
    }

    void stopWaiting() {
        isInFlight = false;
    }

    /** Schedules the next request for this time, but not before the awaited response. */
    void sendAt(long atMs) {
        dueMs = atMs;
    }

    /** Makes the next request due at once. Responses to earlier requests are then out of date. */
    void sendNow(long nowMs) {
        isInFlight = false;
        dueMs = nowMs;
    }

    void backOff(long nowMs) {
        failures++;
        dueMs = nowMs + Backoff.REQUESTS.delayMs(failures);
    }

    void resetBackoff() {
        failures = 0;
    }

    /** Leaving is not tried for ever, since the coordinator drops a silent member anyway. */
    boolean mayRetryLeave() {
        return failures + 1 < LEAVE_ATTEMPTS_MAX;
    }
}
