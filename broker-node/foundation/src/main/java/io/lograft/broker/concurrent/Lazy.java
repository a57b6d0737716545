package io.lograft.broker.concurrent;

import java.util.Optional;
import java.util.function.Supplier;

/** A value that is computed on first use. Thread-safe: while one thread computes the value, the others wait. */
public final class Lazy<T> {
    private final Supplier<T> factory;
    private T instance;

    public Lazy(Supplier<T> factory) {
        this.factory = factory;
    }

    /** Returns the value, and computes it if necessary. */
    public synchronized T value() {
        if (instance == null) {
            instance = factory.get();
        }
        return instance;
    }

    /** Returns the value if it has been computed. */
    public synchronized Optional<T> ifCreated() {
        return Optional.ofNullable(instance);
    }
}
