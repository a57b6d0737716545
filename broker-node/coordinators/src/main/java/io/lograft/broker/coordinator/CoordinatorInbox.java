package io.lograft.broker.coordinator;

import java.util.function.Consumer;

/**
 * Delivers events other than requests, such as the outcome of an effect, to a {@link CoordinatorCore}. Thread-safe.
 *
 * @param <A> the response type
 */
public interface CoordinatorInbox<A> {
    /** Runs the event in a turn of its own on the shard's loop, unless the core has been replaced by then. */
    void post(Consumer<CoordinatorCallContext<A>> event);

    /** Returns false once the coordinator's state machine has been replaced, so that work for the old one can stop. */
    boolean isCurrent();
}
