package io.lograft.broker.schema;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Fetches one schema and all schemas that it references, and parses it. Each instance loads one schema, on one thread.
 */
final class SchemaLoader {
    private static final Duration TIME_MAX = Duration.ofSeconds(15);

    /** A schema, and the size of the texts that it was parsed from. */
    record Loaded(PayloadJsonRenderer schema, int chars) {}

    private final SchemaLookup lookup;
    private final LongSupplier clockNs;
    private final long startNs;
    private final Set<String> seen = new HashSet<>();

    /** Each source comes after those that it refers to. */
    private final List<NamedSchemaText> sources = new ArrayList<>();

    private int chars;

    SchemaLoader(SchemaLookup lookup, LongSupplier clockNs) {
        this.lookup = lookup;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    Loaded forDecoding(String subject, SchemaEnvelope envelope) throws IOException {
        String title = "schema " + envelope.schemaId();
        SchemaLookup.Found found = counted(lookup.byId(envelope, subject), title);
        SchemaFormat format = format(found, title);
        // JSON is readable without its schema, so no reference is followed.
        if (format != SchemaFormat.JSON) {
            addReferences(found, title);
        }
        try {
            return new Loaded(
                    SchemaParser.forDecoding(format, found.definition().text(), sources), chars);
        } catch (InvalidSchemaException invalid) {
            throw new PayloadDecodeException(title + " cannot be used: " + invalid.getMessage());
        }
    }

    ParsedSchema forEncoding(SchemaVersion version) throws IOException {
        return withAllReferences(
                SchemaLookup.Found.under(version.subject(), version.definition()), "schema " + version.id());
    }

    /** Parses a schema with all its references, even for JSON Schema. */
    ParsedSchema withAllReferences(SchemaLookup.Found found, String title) throws IOException {
        addReferences(found, title);
        try {
            return SchemaParser.ofStored(
                    format(found, title), found.definition().text(), sources);
        } catch (InvalidSchemaException invalid) {
            throw new PayloadDecodeException(title + " cannot be used: " + invalid.getMessage());
        }
    }

    private static SchemaFormat format(SchemaLookup.Found found, String title) throws PayloadDecodeException {
        String type = found.definition().type();
        return Stream.of(SchemaFormat.values())
                .filter(known -> known.name().equals(type))
                .findFirst()
                .orElseThrow(() ->
                        new PayloadDecodeException(title + " cannot be used: its type " + type + " is not supported"));
    }

    private void addReferences(SchemaLookup.Found found, String title) throws IOException {
        for (SchemaReference written : found.definition().references()) {
            // A reference without a context stays in that of its schema.
            String subject = (written.subject().startsWith(":.") ? "" : found.context()) + written.subject();
            if (!seen.add(written.name())) {
                continue;
            }
            if (seen.size() > SchemaLimits.REFERENCES_MAX) {
                throw new PayloadDecodeException(
                        title + " has more than " + SchemaLimits.REFERENCES_MAX + " references");
            }
            if (clockNs.getAsLong() - startNs > TIME_MAX.toNanos()) {
                throw new IOException(
                        "the schema registry took more than " + TIME_MAX.toSeconds() + " s for a schema's references");
            }
            SchemaLookup.Found referred = counted(
                    lookup.byVersion(subject, written.version()),
                    "version " + written.version() + " of subject '" + subject + "', which " + title + " refers to");
            addReferences(referred, title);
            sources.add(
                    new NamedSchemaText(written.name(), referred.definition().text()));
        }
    }

    private SchemaLookup.Found counted(Optional<SchemaLookup.Found> response, String title)
            throws PayloadDecodeException {
        SchemaLookup.Found found =
                response.orElseThrow(() -> new PayloadDecodeException("the registry has no " + title));
        chars += found.definition().text().length();
        if (chars > SchemaLimits.CHARS_WITH_REFERENCES_MAX) {
            throw new PayloadDecodeException("the schema and its references have more than "
                    + SchemaLimits.CHARS_WITH_REFERENCES_MAX + " characters");
        }
        return found;
    }
}
