package io.lograft.cli.table;

import java.util.Optional;

/** How {@code table run} decodes keys and values. {@link IcebergDecodingOptions} documents each component. */
public record IcebergDecodingParameters(
        ValueFormat value,
        KeyFormat key,
        Optional<Integer> subjectVersion,
        boolean acceptsUndecoded,
        boolean decodesAgain,
        boolean skipsInvalid) {

    public enum ValueFormat {
        AUTO,
        JSON,
        TEXT,
        BYTES
    }

    public enum KeyFormat {
        AUTO,
        SCHEMA,
        BYTES
    }
}
