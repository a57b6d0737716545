package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.text.JsonTrees;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The OpenAPI file, as a judge of what the routes take and give. */
final class OpenApiFile {
    static final JsonNode ROOT = JsonTrees.parse(RestApi.openApi());

    private OpenApiFile() {}

    static JsonNode operation(RestApiRoute route) {
        return child(ROOT, "paths", route.path(), route.method().toLowerCase(Locale.ROOT));
    }

    /** Returns the method and the path of each operation. */
    static Stream<String> operations() {
        return child(ROOT, "paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .map(method -> method.toUpperCase(Locale.ROOT) + " " + path.getKey()));
    }

    static void assertHasParametersOf(RestApiRoute route) {
        JsonNode operation = operation(route);
        JsonNode parameters = operation.path("parameters");

        assertThat(JsonTrees.text(operation.get("operationId"))).isEqualTo(route.label());
        assertThat(parameters
                        .valueStream()
                        .map(OpenApiFile::child)
                        .filter(parameter -> JsonTrees.text(parameter.get("in")).equals("query"))
                        .map(parameter -> JsonTrees.text(parameter.get("name"))))
                .containsExactlyInAnyOrderElementsOf(route.parameters());
    }

    /** Follows the names, and each reference on the way. */
    static JsonNode child(JsonNode start, String... names) {
        JsonNode at = start;
        if (at.has("$ref")) {
            at = child(ROOT, JsonTrees.text(at.get("$ref")).substring(2).split("/", -1));
        }
        for (String name : names) {
            assertThat(at.propertyStream().map(Map.Entry::getKey)).contains(name);
            at = child(at.get(name));
        }
        return at;
    }

    static void assertDescribes(RestApiRoute route, WebResponse response) {
        String status = response.status() < 300 ? Integer.toString(response.status()) : "default";
        JsonNode described = child(operation(route), "responses", status);
        response.headers().keySet().stream()
                .filter(header -> header.startsWith("Lograft-"))
                .forEach(header -> child(described, "headers", header));
        if (!response.body().isEmpty()) {
            assertFits(
                    child(described, "content", response.headers().get("Content-Type"), "schema"),
                    JsonTrees.parse(response.body()));
        }
    }

    /** Stricter than JSON Schema, as every field must be described. */
    static void assertFits(JsonNode schema, JsonNode value) {
        if (schema.has("type")) {
            assertThat(listOf(schema.get("type"))).as("type of %s", value).contains(typeOf(value));
        }
        if (schema.has("enum")) {
            assertThat(listOf(schema.get("enum"))).contains(JsonTrees.text(value));
        }
        if (schema.has("required")) {
            assertThat(value.propertyStream().map(Map.Entry::getKey)).containsAll(listOf(schema.get("required")));
        }
        if (schema.has("properties")) {
            JsonTrees.object(value).forEachEntry((name, field) -> assertFits(child(schema, "properties", name), field));
        }
        if (schema.has("items")) {
            JsonTrees.array(value).forEach(item -> assertFits(child(schema, "items"), item));
        }
    }

    static List<String> listOf(JsonNode oneOrMany) {
        return oneOrMany.isArray()
                ? oneOrMany.valueStream().map(JsonTrees::text).toList()
                : List.of(JsonTrees.text(oneOrMany));
    }

    private static String typeOf(JsonNode value) {
        if (!JsonTrees.isScalar(value)) {
            return value.isNull() ? "null" : value.isArray() ? "array" : "object";
        }
        return value.isTextual() ? "string" : value.isNumber() ? "integer" : "boolean";
    }
}
