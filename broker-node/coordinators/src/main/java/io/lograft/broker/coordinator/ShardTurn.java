package io.lograft.broker.coordinator;

import java.util.List;

/**
 * One call of a {@link ShardCore}: its time, and the effects that the core may ask for, in order. Valid only during
 * that call.
 *
 * @param <A> answers
 */
public interface ShardTurn<A> {
    /** Monotonic, for deadlines. */
    long nowMs();

    long wallMs();

    /** False while the wall clock may be wrong, so that nothing is forgotten for its age. */
    boolean isWallSound();

    /** Appends records that may be spread over batches, so that the next coordinator may find only the first ones. */
    void append(List<ShardRecord> records);

    /** Appends records in one batch, so that the next coordinator finds all of them or none. */
    void appendWhole(List<ShardRecord> records);

    /** Answers once all earlier records are committed. If that takes too long, the client gets a refusal instead. */
    void reply(long requestId, A reply);

    /**
     * Runs an action on the shard's loop once all earlier records are committed, however long that takes. If the shard
     * has to load again first, the action is dropped, and the next core must derive it from its records.
     */
    void whenCommitted(Runnable action);
}
