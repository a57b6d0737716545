package io.lograft.broker.coordinator;

import java.util.List;

/**
 * The context of one call to a coordinator's state machine ({@link CoordinatorCore}). It supplies the time, and
 * collects in order the records to append and the responses to send. Valid only during that call.
 *
 * @param <A> the response type
 */
public interface CoordinatorEffectCollector<A> {
    /** Returns the monotonic time, for deadlines. */
    long nowMs();

    long wallMs();

    /** Returns false while the wall clock is unreliable, so that nothing may expire. */
    boolean isWallSound();

    /** Appends records that may be spread over batches, so that the next coordinator may find only the first ones. */
    void append(List<CoordinatorRecord> records);

    /** Appends records in one batch, so that the next coordinator finds all of them or none. */
    void appendAtomically(List<CoordinatorRecord> records);

    /** Answers once all earlier records are committed. If that takes too long, the client gets a refusal instead. */
    void reply(long requestId, A reply);

    /**
     * Runs an action on the shard's loop once all earlier records are committed, however long that takes. If the shard
     * has to load again first, the action is dropped, and the next core must derive it from its records.
     */
    void whenCommitted(Runnable action);
}
