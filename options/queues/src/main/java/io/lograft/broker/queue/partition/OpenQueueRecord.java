package io.lograft.broker.queue.partition;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.queue.WorkerIsolation;
import java.util.Comparator;

/**
 * The in-memory delivery state of one record that a queue has read from the log, and whose processing is not finished.
 * The record's payload stays in the log.
 */
final class OpenQueueRecord {
    static final Comparator<OpenQueueRecord> BY_OFFSET = (one, other) -> Long.compare(one.offset, other.offset);

    enum State {
        /** Waits for the time in its header, and does not hold up its key. */
        DELAYED,
        /** Waits for an earlier record of its key. */
        QUEUED,
        READY,
        LEASED,
        /** Waits for its next attempt, and keeps its key. */
        PAUSED,
        /** Waits until its dead letter is written. */
        DYING,
        /** Finished, or not opened yet. */
        DONE;

        /** The legal transitions. Any record can be done at once, because retention or compaction may remove it. */
        boolean mayBecome(State next) {
            return switch (next) {
                // A leased record that has failed pauses. The others are loaded in that state.
                case PAUSED -> this == LEASED || this == DONE;
                // A record that was due is delayed again if the clock jumps back.
                case DELAYED -> this == READY || this == QUEUED || this == DONE;
                case READY, QUEUED, DYING -> this != DYING;
                // A queued record may follow an earlier one of its key to the same worker.
                case LEASED -> this == READY || this == QUEUED;
                case DONE -> true;
            };
        }
    }

    final long offset;
    long keyHash;

    private State state = State.DONE;

    /** The number of failed attempts. */
    short attempts;

    /** How many records were leased together with it for its last failed attempt; 0 if unknown. Not stored. */
    short groupSize;

    /** True if its last delivery ended without a settlement. Not persisted. */
    boolean wasAbandoned;

    /** True if its last delivery was to a worker that asked as {@link WorkerIsolation#SHARED}. Not stored. */
    boolean wasWorkerShared;

    /** Since the Unix epoch, or 0. Must not change while the record is in the {@link QueueDueTimeIndex}. */
    long dueMs;

    /** The sequence of its dead letter, or 0. */
    long sequence;

    String reason = "";
    OpenQueueRecordPage page;

    /** Null unless it takes part in its key's order. */
    QueueKeyBacklog lane;

    /** Null unless it is leased. */
    QueueLeaseTracker.Lease lease;

    OpenQueueRecord(long offset, long keyHash) {
        this.offset = offset;
        this.keyHash = keyHash;
    }

    State state() {
        return state;
    }

    /** Only for {@link OpenQueueRecordIndex#move}, which keeps the indexes in step. */
    void transitionTo(State next) {
        Check.transition(state.mayBecome(next), state, next, "a record of a queue");
        state = next;
    }
}
