package io.lograft.broker.schema;

import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Fetches and parses schemas with all their references, for a client that needs their types. It caches nothing. The
 * methods throw {@link PayloadDecodeException} if a schema is unusable, and another IOException if the registry fails.
 */
public final class ParsedSchemaFetcher {
    private final SchemaLookup lookup;

    private ParsedSchemaFetcher(SchemaLookup lookup) {
        this.lookup = lookup;
    }

    public static ParsedSchemaFetcher builtIn(SchemaAdmin schemas) {
        return new ParsedSchemaFetcher(new BuiltInRegistrySchemaLookup(schemas));
    }

    public static ParsedSchemaFetcher of(ExternalSchemaRegistry other) {
        return new ParsedSchemaFetcher(new RestSchemaLookup(other));
    }

    /** The subject tells the registry in which context to look. */
    public Optional<ParsedSchema> byId(SchemaEnvelope envelope, String subject) throws IOException {
        return parsed(lookup.byId(envelope, subject), "schema " + envelope.schemaId());
    }

    public Optional<ParsedSchema> newest(String subject) throws IOException {
        return version(subject, SchemaVersion.LATEST);
    }

    public Optional<ParsedSchema> version(String subject, int version) throws IOException {
        return parsed(lookup.byVersion(subject, version), "subject '" + subject + "'");
    }

    /** Returns the numbers of the subject's versions in ascending order, also of the softly deleted ones. */
    public List<Integer> versions(String subject) throws IOException {
        return lookup.versions(subject).stream().sorted().toList();
    }

    private Optional<ParsedSchema> parsed(Optional<SchemaLookup.Found> found, String title) throws IOException {
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(new SchemaLoader(lookup, System::nanoTime).withAllReferences(found.get(), title));
    }
}
