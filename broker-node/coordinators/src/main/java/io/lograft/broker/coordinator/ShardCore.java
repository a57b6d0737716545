package io.lograft.broker.coordinator;

import java.io.IOException;

/**
 * Joins a coordinator's pure core to its codec, for a {@link CoordinatorShard}. First every record of the partition is
 * replayed, then {@link #loaded} is called once, and from then on requests are decided. The shard replaces the core
 * with a new one whenever it has to load again.
 *
 * <p>Owned by: the shard's loop.
 *
 * @param <Q> requests
 * @param <A> their answers
 */
public interface ShardCore<Q, A> {
    /**
     * Applies a committed record.
     *
     * @throws IOException if no version wrote such bytes
     */
    void replay(ShardRecord record) throws IOException;

    void loaded(ShardTurn<A> turn);

    /** Decides about a request. Each request gets one reply, in this turn or a later one. */
    void handle(long requestId, Q request, ShardTurn<A> turn);

    /** The connection of an unanswered request is gone. The request still needs its reply. */
    default void abandoned(long requestId, Q request, ShardTurn<A> turn) {}

    void tick(ShardTurn<A> turn);

    /** The shard makes no more use of this core. */
    default void dropped() {}

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    long nextDeadlineMs();

    /** The same, for a core that can tell it faster by looking only at what this request may have changed. */
    default long nextDeadlineMs(Q request) {
        return nextDeadlineMs();
    }
}
