package io.lograft.table.column;

/** An option of the worker does not fit a table's columns or its topic's schemas, so a job does not try again. */
public final class UnusableTableOptionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnusableTableOptionException(String message) {
        super(message);
    }

    public UnusableTableOptionException(String message, Throwable cause) {
        super(message, cause);
    }
}
