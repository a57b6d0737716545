package io.lograft.broker.coordinator;

import java.util.function.Consumer;

/**
 * Takes events for one {@link ShardCore} that come without a request, such as the outcome of an effect. Any thread.
 *
 * @param <A> answers
 */
public interface ShardInbox<A> {
    /** Runs the event in a turn of its own on the shard's loop, unless the core has been replaced by then. */
    void post(Consumer<ShardTurn<A>> event);

    /** False once the core has been replaced, so that work on its behalf can stop. */
    boolean isCurrent();
}
