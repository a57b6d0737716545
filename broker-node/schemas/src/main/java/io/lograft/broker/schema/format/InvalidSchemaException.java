package io.lograft.broker.schema.format;

/** A schema cannot be parsed, or is past a limit. The message is for users. */
public final class InvalidSchemaException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean isTooLarge;

    public InvalidSchemaException(String reason) {
        this(reason, false);
    }

    private InvalidSchemaException(String reason, boolean isTooLarge) {
        super(reason);
        this.isTooLarge = isTooLarge;
    }

    static InvalidSchemaException tooLarge(String reason) {
        return new InvalidSchemaException(reason, true);
    }

    /** Confluent's API has an error code of its own for a schema's size. */
    public boolean isTooLarge() {
        return isTooLarge;
    }
}
