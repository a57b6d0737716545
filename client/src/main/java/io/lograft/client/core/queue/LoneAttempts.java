package io.lograft.client.core.queue;

import io.lograft.client.core.queue.WorkerEffect.Company;

/**
 * Makes a queue worker run a suspected poison record alone, because it may crash the worker. Once a leader announces
 * such a record, the worker takes no others, finishes those that it has, and then requests that record. Meanwhile it
 * checks periodically that the record still waits, so that a long job does not block the worker after another one has
 * taken it.
 */
final class LoneAttempts {
    static final long ASK_AGAIN_MS = 1_000;
    private static final int NONE = -1;

    private int leader = NONE;
    private long askAgainMs;

    /** The isolation of the pending request to {@link #leader}, or null. */
    private Company asked;

    /** True from the request for the record until the worker holds nothing again. */
    private boolean isAlone;

    /** The worker's current state. It is idle if it neither holds records nor has requested any. */
    record Standing(boolean isIdle, boolean isConfirmed, boolean wantsRecords) {}

    /** True while the worker must not ask for ordinary records. */
    boolean isMakingRoom() {
        return leader != NONE || isAlone;
    }

    int leader() {
        return leader;
    }

    void answered(int from, boolean hasRecords, boolean wantsIdleWorker, long nowMs) {
        if (from == leader && asked != null) {
            // The record's former neighbours probably wait too.
            leader = wantsIdleWorker || hasRecords ? leader : NONE;
            asked = null;
        } else if (leader == NONE && wantsIdleWorker) {
            leader = from;
            askAgainMs = nowMs + ASK_AGAIN_MS;
        }
    }

    /** Stops waiting for a broker that has failed or no longer leads. */
    void forget(int broker) {
        if (broker == leader) {
            leader = NONE;
            asked = null;
        }
    }

    void follow(Standing worker, long nowMs) {
        // The wait for its confirmation begins when the isolated attempt ends.
        askAgainMs = isAlone ? nowMs + ASK_AGAIN_MS : askAgainMs;
        isAlone &= !worker.isIdle();
    }

    /** Returns the isolation to request from {@link #leader} now, or null if no request is due. */
    Company due(Standing worker, long nowMs) {
        if (leader == NONE || asked != null || !worker.wantsRecords()) {
            return null;
        }
        boolean isLate = nowMs >= askAgainMs;
        if (worker.isIdle()) {
            // A crash would undo unconfirmed settlements. But a partition without a leader must not stop the others.
            return worker.isConfirmed() || isLate ? Company.ALONE : null;
        }
        return isLate && !isAlone ? Company.DRAINING : null;
    }

    void ask(Company company, long nowMs) {
        asked = company;
        isAlone = company == Company.ALONE;
        askAgainMs = nowMs + ASK_AGAIN_MS;
    }
}
