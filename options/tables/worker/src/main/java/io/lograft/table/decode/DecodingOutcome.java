package io.lograft.table.decode;

import io.lograft.broker.schema.format.PayloadDecodeException;
import java.io.IOException;

/** The result of decoding a record's key or value for an Iceberg table. */
public sealed interface DecodingOutcome {
    /** Returns the id that the key or value names, or null. */
    String schemaId();

    record Decoded(String schemaId, DecodedTableRow row) implements DecodingOutcome {}

    /**
     * A key or value that has no columns.
     *
     * @param cure what to change if the record is intact, and the registry or the options are wrong; null if the record
     *     is malformed
     */
    record Undecodable(String schemaId, String reason, String cure) implements DecodingOutcome {}

    /** Decodes one payload, without a request to a registry. */
    interface Reading {
        DecodedTableRow read() throws IOException;
    }

    static DecodingOutcome of(String schemaId, Reading reading) {
        try {
            return new Decoded(schemaId, reading.read());
        } catch (IOException | RuntimeException malformed) {
            // The libraries report bad values with unchecked exceptions of many kinds.
            return new Undecodable(schemaId, PayloadDecodeException.detail(malformed), null);
        }
    }
}
