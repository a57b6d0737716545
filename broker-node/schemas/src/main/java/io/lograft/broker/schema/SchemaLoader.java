package io.lograft.broker.schema;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.PayloadSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaSource;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Fetches one schema with all that it refers to, and parses it. Used once, by one thread. */
final class SchemaLoader {
    private static final Duration TIME_MAX = Duration.ofSeconds(15);

    /** Asks for Protobuf schemas as descriptors. Other formats, and some registries, ignore it. */
    private static final String AS_DESCRIPTOR = "format=serialized";

    /** A schema, and the size of the responses that it was parsed from. */
    record Loaded(PayloadSchema schema, int chars) {}

    private record Reference(String name, String subject, int version) {}

    private record Document(String type, String text, List<Reference> references) {}

    private final SchemaRegistry registry;
    private final LongSupplier clockNs;
    private final long startNs;
    private final Set<Reference> seen = new HashSet<>();

    /** Each source comes after those that it refers to. */
    private final List<SchemaSource> sources = new ArrayList<>();

    private int chars;

    SchemaLoader(SchemaRegistry registry, LongSupplier clockNs) {
        this.registry = registry;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    Loaded load(String subject, SchemaEnvelope envelope) throws IOException {
        String title = "schema " + envelope.schemaId();
        String path = envelope.resource() + "?" + AS_DESCRIPTOR;
        // The subject tells the registry in which context to look. A schema may also have another subject than the
        // topic's.
        Optional<Document> ofSubject = find(path + "&subject=" + encoded(subject));
        Document document = ofSubject.isPresent() ? ofSubject.get() : fetch(path, title);
        SchemaFormat format = Stream.of(SchemaFormat.values())
                .filter(known -> known.name().equals(document.type()))
                .findFirst()
                .orElseThrow(() -> new DecodeException(
                        title + " cannot be used: its type " + document.type() + " is not supported"));
        // JSON is readable without its schema, so no reference is followed.
        if (format != SchemaFormat.JSON) {
            addReferences(document, title);
        }
        try {
            return new Loaded(PayloadSchema.of(format, document.text(), sources), chars);
        } catch (InvalidSchemaException invalid) {
            throw new DecodeException(title + " cannot be used: " + invalid.getMessage());
        }
    }

    private void addReferences(Document document, String title) throws IOException {
        for (Reference reference : document.references()) {
            if (!seen.add(reference)) {
                continue;
            }
            if (seen.size() > SchemaLimits.REFERENCES_MAX) {
                throw new DecodeException(title + " has more than " + SchemaLimits.REFERENCES_MAX + " references");
            }
            String subject = encoded(reference.subject());
            Document referred = fetch(
                    "/subjects/" + subject + "/versions/" + reference.version() + "?deleted=true&" + AS_DESCRIPTOR,
                    "version " + reference.version() + " of subject '" + reference.subject() + "', which " + title
                            + " refers to");
            addReferences(referred, title);
            sources.add(new SchemaSource(reference.name(), referred.text()));
        }
    }

    private static String encoded(String subject) {
        return URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private Document fetch(String path, String title) throws IOException {
        return find(path).orElseThrow(() -> new DecodeException("the registry has no " + title));
    }

    private Optional<Document> find(String path) throws IOException {
        if (clockNs.getAsLong() - startNs > TIME_MAX.toNanos()) {
            throw new IOException(
                    "the schema registry took more than " + TIME_MAX.toSeconds() + " s for a schema's references");
        }
        String body = registry.fetch(path);
        if (body == null) {
            return Optional.empty();
        }
        chars += body.length();
        if (chars > SchemaLimits.CHARS_WITH_REFERENCES_MAX) {
            throw new DecodeException("the schema and its references have more than "
                    + SchemaLimits.CHARS_WITH_REFERENCES_MAX + " characters");
        }
        try {
            return Optional.of(document(JsonParser.parseString(body).getAsJsonObject()));
        } catch (JsonParseException
                | IllegalStateException
                | UnsupportedOperationException
                | NumberFormatException malformed) {
            throw new IOException(
                    "the response to " + path + " is not a schema; check that the URL is that of a schema registry",
                    malformed);
        }
    }

    private static Document document(JsonObject json) {
        List<Reference> references = new ArrayList<>();
        JsonArray listed = has(json, "references") ? json.get("references").getAsJsonArray() : new JsonArray();
        for (JsonElement element : listed) {
            JsonObject reference = element.getAsJsonObject();
            references.add(new Reference(
                    text(reference, "name"),
                    inContextOf(json, text(reference, "subject")),
                    Integer.parseInt(text(reference, "version"))));
        }
        String type = has(json, "schemaType") ? text(json, "schemaType") : SchemaFormat.AVRO.name();
        return new Document(type, text(json, "schema"), references);
    }

    /** A subject in a context is written {@code :.CONTEXT:NAME}. A reference without one stays in its schema's context. */
    private static String inContextOf(JsonObject schema, String referred) {
        String own = has(schema, "subject") ? text(schema, "subject") : "";
        return own.startsWith(":.") && !referred.startsWith(":.")
                ? own.substring(0, own.indexOf(':', 1) + 1) + referred
                : referred;
    }

    private static boolean has(JsonObject json, String name) {
        return json.has(name) && !json.get(name).isJsonNull();
    }

    private static String text(JsonObject json, String name) {
        if (!has(json, name)) {
            throw new JsonParseException(name + " is missing");
        }
        return json.get(name).getAsString();
    }
}
