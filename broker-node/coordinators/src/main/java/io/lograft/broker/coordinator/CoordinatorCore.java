package io.lograft.broker.coordinator;

import java.io.IOException;

/**
 * A coordinator's state machine and record codec, for one partition of the coordinator's internal topic. A
 * {@link CoordinatorShard} runs it: replays every record of the partition, calls {@link #loaded} once, and then passes
 * in requests. Each reload of the partition creates a new instance.
 *
 * <p>Owned by: the event loop of that {@code CoordinatorShard}.
 *
 * @param <Q> the request type
 * @param <A> the response type
 */
public interface CoordinatorCore<Q, A> {
    /**
     * Applies a committed record.
     *
     * @throws IOException if no version wrote such bytes
     */
    void replay(CoordinatorRecord record) throws IOException;

    void loaded(CoordinatorEffectCollector<A> turn);

    /** Handles a request. Each request gets one reply, in this call or a later one. */
    void handle(long requestId, Q request, CoordinatorEffectCollector<A> turn);

    /** Called when the connection of a pending request closes. The request still needs its reply. */
    default void abandoned(long requestId, Q request, CoordinatorEffectCollector<A> turn) {}

    void tick(CoordinatorEffectCollector<A> turn);

    /** Called when the shard discards this core. */
    default void dropped() {}

    /** When {@link #tick} is due; Long.MAX_VALUE for never. */
    long nextDeadlineMs();

    /**
     * Returns when {@link #tick} is due. A core may save work by considering only what this request could have changed.
     */
    default long nextDeadlineMs(Q request) {
        return nextDeadlineMs();
    }
}
