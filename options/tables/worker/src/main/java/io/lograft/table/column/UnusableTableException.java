package io.lograft.table.column;

/** A table cannot be written until its owner changes it, so a job does not try again. */
public final class UnusableTableException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    public UnusableTableException(String message) {
        super(message);
    }

    public UnusableTableException(String message, Throwable cause) {
        super(message, cause);
    }
}
