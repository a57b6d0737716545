package io.lograft.broker.concurrent;

import java.util.Optional;
import java.util.function.Supplier;

/** A value that is computed on first use. Thread-safe: other threads wait for the first. */
public final class Lazy<T> {
    private final Supplier<T> maker;
    private T made;

    public Lazy(Supplier<T> maker) {
        this.maker = maker;
    }

    /** Returns the value, and computes it if necessary. */
    public synchronized T value() {
        if (made == null) {
            made = maker.get();
        }
        return made;
    }

    /** Returns the value if it has been computed. */
    public synchronized Optional<T> ifMade() {
        return Optional.ofNullable(made);
    }
}
