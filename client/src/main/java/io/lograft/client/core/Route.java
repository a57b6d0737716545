package io.lograft.client.core;

/**
 * Routes the attempts of one SDK call to the brokers that can serve it: any broker, a coordinator, or the partition
 * leaders.
 */
@FunctionalInterface
public interface Route<R> {
    /** Finds the brokers, sends the request once, and reports the result to {@code attempts}. */
    void attempt(Attempts<R> attempts);
}
