package io.lograft.client.core.queue;

import io.lograft.client.core.queue.WorkerEffect.Company;

/**
 * Makes room for a record that may kill its worker. Once a leader says that such a record waits, the worker takes no
 * others. It finishes those that it has, and then asks that leader for the one record. Meanwhile it asks from time to time
 * whether the record still waits, so that a long job does not stop a worker for a record that another one has taken.
 */
final class LoneAttempts {
    static final long ASK_AGAIN_MS = 1_000;
    private static final int NONE = -1;

    private int leader = NONE;
    private long askAgainMs;

    /** What the unanswered credit at {@link #leader} was for, or null. */
    private Company asked;

    /** True from the request for the record until the worker holds nothing again. */
    private boolean isAlone;

    /** The worker as it stands. It is idle if it neither holds records nor has asked for any. */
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

    /** The broker has failed, or leads nothing any more. */
    void forget(int broker) {
        if (broker == leader) {
            leader = NONE;
            asked = null;
        }
    }

    void follow(Standing worker, long nowMs) {
        // The wait for its confirmation begins when the lone attempt ends.
        askAgainMs = isAlone ? nowMs + ASK_AGAIN_MS : askAgainMs;
        isAlone &= !worker.isIdle();
    }

    /** What to ask {@link #leader} for now; null for nothing. */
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
