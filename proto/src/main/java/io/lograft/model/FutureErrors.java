package io.lograft.model;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Unwraps the exception with which a future failed. Depending on how the future is observed, that exception may arrive
 * wrapped in another one.
 */
public final class FutureErrors {
    private FutureErrors() {}

    /** Removes all wrappers of futures. Returns any other exception, and null, unchanged. */
    public static Throwable unwrap(Throwable thrown) {
        Throwable cause = thrown;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns the future's own exception for rethrowing. A checked exception or an error stays wrapped. */
    public static RuntimeException unchecked(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        return cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
    }
}
