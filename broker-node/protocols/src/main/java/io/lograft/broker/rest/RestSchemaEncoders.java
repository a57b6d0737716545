package io.lograft.broker.rest;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import java.io.IOException;

/** Turns JSON into keys and values as Confluent's serializers write them, by the built-in registry's schemas. */
@FunctionalInterface
public interface RestSchemaEncoders {
    /** Encodes by one schema. */
    @FunctionalInterface
    interface Encoder {
        /** Throws with the field and the reason if the JSON does not fit the schema. */
        byte[] encode(String json) throws IOException;
    }

    /**
     * Looks a schema up with the caller's rights. Blocks, and throws {@link RequestFailedException}.
     *
     * @param schema {@code SUBJECT} for its latest version, or {@code SUBJECT@VERSION}
     * @param typeName the full name of a Protobuf message; empty for the first
     */
    Encoder of(Caller caller, String schema, String typeName);
}
