package io.lograft.client.core.queue;

import io.lograft.client.core.queue.QueueWorkerEffect.WorkerIsolation;

/**
 * Makes a queue worker process a suspected poison record alone, because the record may crash the worker. Once a
 * partition leader announces such a record, the worker takes no new records, finishes its current ones, and then
 * requests the suspect. Meanwhile the worker checks periodically that the suspect is still waiting. If another worker
 * has taken it, this worker takes records again without waiting for a long job to end.
 */
final class PoisonRecordIsolator {
    static final long RECHECK_MS = 1_000;
    private static final int NONE = -1;

    private int leader = NONE;
    private long recheckAtMs;

    /** The isolation of the pending request to {@link #leader}, or null. */
    private WorkerIsolation requested;

    /** True from the request for the record until the worker holds nothing again. */
    private boolean isAlone;

    /** The worker's current state. It is idle if it neither holds records nor has requested any. */
    record WorkerState(boolean isIdle, boolean isConfirmed, boolean wantsRecords) {}

    /**
     * Returns true while the worker requests or processes a suspected poison record on its own, and so must not request
     * ordinary records.
     */
    boolean isIsolating() {
        return leader != NONE || isAlone;
    }

    int leader() {
        return leader;
    }

    void onResponse(int from, boolean hasRecords, boolean wantsIdleWorker, long nowMs) {
        if (from == leader && requested != null) {
            // The record's former neighbours probably wait too.
            leader = wantsIdleWorker || hasRecords ? leader : NONE;
            requested = null;
        } else if (leader == NONE && wantsIdleWorker) {
            leader = from;
            recheckAtMs = nowMs + RECHECK_MS;
        }
    }

    /** Stops waiting for a broker that has failed or no longer leads. */
    void forget(int broker) {
        if (broker == leader) {
            leader = NONE;
            requested = null;
        }
    }

    void update(WorkerState worker, long nowMs) {
        // The wait for its confirmation begins when the isolated attempt ends.
        recheckAtMs = isAlone ? nowMs + RECHECK_MS : recheckAtMs;
        isAlone &= !worker.isIdle();
    }

    /** Returns the isolation to request from {@link #leader} now, or null if no request is due. */
    WorkerIsolation due(WorkerState worker, long nowMs) {
        if (leader == NONE || requested != null || !worker.wantsRecords()) {
            return null;
        }
        boolean isLate = nowMs >= recheckAtMs;
        if (worker.isIdle()) {
            // A crash would undo unconfirmed settlements. But a partition without a leader must not stop the others.
            return worker.isConfirmed() || isLate ? WorkerIsolation.ALONE : null;
        }
        return isLate && !isAlone ? WorkerIsolation.DRAINING : null;
    }

    void onRequestSent(WorkerIsolation isolation, long nowMs) {
        requested = isolation;
        isAlone = isolation == WorkerIsolation.ALONE;
        recheckAtMs = nowMs + RECHECK_MS;
    }
}
