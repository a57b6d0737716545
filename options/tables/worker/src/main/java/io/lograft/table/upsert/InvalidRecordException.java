package io.lograft.table.upsert;

import java.io.IOException;

/** A record does not say which row it changes, or how. Its table stops, unless the operator has chosen to skip it. */
public final class InvalidRecordException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isSkippable;

    public InvalidRecordException(String reason) {
        this(reason, true);
    }

    private InvalidRecordException(String reason, boolean isSkippable) {
        super(reason);
        this.isSkippable = isSkippable;
    }

    /** For a record that is fine with other options of the worker. Skipping it would lose all that follow, too. */
    public static InvalidRecordException ofWrongOption(String reason) {
        return new InvalidRecordException(reason, false);
    }

    public boolean isSkippable() {
        return isSkippable;
    }
}
