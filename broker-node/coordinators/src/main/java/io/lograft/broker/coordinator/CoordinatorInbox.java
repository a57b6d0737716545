package io.lograft.broker.coordinator;

import java.util.function.Consumer;

/**
 * Delivers internal events, such as the result of an asynchronous operation, to a coordinator's state machine
 * ({@link CoordinatorCore}) on its event loop. Requests do not pass through this interface. Thread-safe.
 *
 * @param <A> the type of the coordinator's responses, which it may also send while it handles an event
 */
public interface CoordinatorInbox<A> {
    /** Runs the event in a turn of its own on the shard's loop, unless the core has been replaced by then. */
    void post(Consumer<CoordinatorEffectCollector<A>> event);

    /** Returns false once the coordinator's state machine has been replaced, so that work for the old one can stop. */
    boolean isCurrent();
}
