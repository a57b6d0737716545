package io.lograft.broker.invariant;

/** Thrown by {@link Check}. It means a bug in the broker, never bad input or a failed disk. */
public final class BrokenInvariantException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    BrokenInvariantException(String message) {
        super(message);
    }
}
