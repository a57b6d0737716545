package io.lograft.client.core;

/** The way of one call to the brokers that can answer it, such as any broker, a coordinator or the leaders. */
@FunctionalInterface
public interface Route<R> {
    /** Finds the brokers, asks them once, and tells {@code attempts} the outcome. */
    void attempt(Attempts<R> attempts);
}
