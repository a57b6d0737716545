package io.lograft.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Fetches schemas from an external registry through Confluent's REST API. */
record RestSchemaLookup(ExternalSchemaRegistry registry) implements SchemaLookup {
    /** Asks for Protobuf schemas as descriptors. Other formats, and some registries, ignore it. */
    private static final String AS_DESCRIPTOR = "format=serialized";

    @Override
    public Optional<Found> byId(SchemaEnvelope envelope, String subject) throws IOException {
        String path = (envelope.guid() == null ? "/schemas/ids/" : "/schemas/guids/") + envelope.schemaId() + "?"
                + AS_DESCRIPTOR;
        // A schema may also have another subject than the topic's.
        Optional<Found> ofSubject = find(path + "&subject=" + encoded(subject));
        return ofSubject.isPresent() ? ofSubject : find(path);
    }

    @Override
    public Optional<Found> byVersion(String subject, int version) throws IOException {
        return find("/subjects/" + encoded(subject) + "/versions/" + version + "?deleted=true&" + AS_DESCRIPTOR);
    }

    @Override
    public List<Integer> versions(String subject) throws IOException {
        String path = "/subjects/" + encoded(subject) + "/versions?deleted=true";
        return fetch(
                        path,
                        json -> JsonTrees.array(json)
                                .valueStream()
                                .map(JsonTrees::intOf)
                                .toList())
                .orElse(List.of());
    }

    private static String encoded(String subject) {
        return URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private Optional<Found> find(String path) throws IOException {
        return fetch(path, json -> found(JsonTrees.object(json)));
    }

    private <T> Optional<T> fetch(String path, Function<JsonNode, T> reading) throws IOException {
        String body = registry.fetch(path);
        try {
            return Optional.ofNullable(body).map(JsonTrees::parse).map(reading);
        } catch (IllegalArgumentException malformed) {
            throw new IOException(
                    "the response to " + path + " is not a schema; check that the URL is that of a schema registry",
                    malformed);
        }
    }

    private static Found found(ObjectNode json) {
        List<SchemaReference> references = new ArrayList<>();
        for (JsonNode element :
                json.hasNonNull("references") ? JsonTrees.array(json.get("references")) : JsonTrees.newArray()) {
            ObjectNode reference = JsonTrees.object(element);
            references.add(new SchemaReference(
                    text(reference, "name"), text(reference, "subject"), Integer.parseInt(text(reference, "version"))));
        }
        return Found.under(
                json.hasNonNull("subject") ? text(json, "subject") : "",
                SchemaDefinition.of(json.hasNonNull("schemaType") ? text(json, "schemaType") : "", text(json, "schema"))
                        .withReferences(references));
    }

    private static String text(ObjectNode json, String name) {
        if (!json.hasNonNull(name)) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return JsonTrees.text(json.get(name));
    }
}
