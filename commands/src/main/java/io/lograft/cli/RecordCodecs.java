package io.lograft.cli;

import io.lograft.broker.app.schema.ExternalRegistryAddress;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.util.Optional;

/** Converts between JSON and the bytes of keys and values, for {@code produce} and {@code consume}. */
public interface RecordCodecs {
    /** Refuses to convert, for a command line that has no option for it. */
    RecordCodecs MISSING = new RecordCodecs() {
        @Override
        public Encoder encoder(Lograft cluster, String schema, String typeName) {
            throw new CliFailure(CliFailure.USAGE, "this command line cannot encode records by a schema");
        }

        @Override
        public RecordDecoder decoder(Lograft cluster, Optional<ExternalRegistryAddress> registry, int payloadBytesMax) {
            throw new CliFailure(CliFailure.USAGE, "this command line cannot decode records by a schema");
        }
    };

    /** Encodes by one schema. */
    @FunctionalInterface
    interface Encoder {
        /** Throws with the field and the reason if the JSON does not fit the schema. */
        byte[] encode(String json) throws IOException;
    }

    /**
     * Looks a schema up in the cluster's registry.
     *
     * @param schema {@code SUBJECT} for its latest version, or {@code SUBJECT@VERSION}
     * @param typeName the full name of a Protobuf message; empty for the first
     */
    Encoder encoder(Lograft cluster, String schema, String typeName);

    /** Returns a decoder that asks this registry, or else the cluster's own. It does not decode larger payloads. */
    RecordDecoder decoder(Lograft cluster, Optional<ExternalRegistryAddress> registry, int payloadBytesMax);
}
