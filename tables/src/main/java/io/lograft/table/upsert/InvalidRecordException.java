package io.lograft.table.upsert;

import java.io.IOException;

/** A record does not say which row it changes, or how. Its table stops, unless the operator has chosen to skip it. */
public final class InvalidRecordException extends IOException {
    private static final long serialVersionUID = 1;

    public InvalidRecordException(String reason) {
        super(reason);
    }
}
