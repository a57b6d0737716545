package io.lograft.broker.schema.format;

/**
 * Thrown to abort the parsing or comparison of schemas when the thread is interrupted because its schema registry
 * request has timed out.
 */
public final class SchemaTaskTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private SchemaTaskTimeoutException() {
        super("the request has timed out", null, false, false);
    }

    /** Throws if this thread was interrupted. Every loop that can take long calls this. */
    public static void throwIfInterrupted() {
        if (Thread.currentThread().isInterrupted()) {
            throw new SchemaTaskTimeoutException();
        }
    }
}
