package io.lograft.broker.schema.format;

/**
 * Thrown when the schema registry cannot parse a schema, or the schema exceeds a limit. The message is shown to users.
 */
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
