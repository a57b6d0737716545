package io.lograft.client.core;

/**
 * Routes the attempts of one SDK call to the brokers that can serve it: any broker, a coordinator, or the partition
 * leaders.
 */
@FunctionalInterface
public interface ClientCallRouter<R> {
    /** Finds the brokers, sends the request once, and reports the result to {@code retries}. */
    void attempt(ClientCallRetryLoop<R> retries);
}
