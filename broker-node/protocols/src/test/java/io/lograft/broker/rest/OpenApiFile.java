package io.lograft.broker.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lograft.broker.http.WebResponse;
import java.util.List;
import java.util.Locale;

/** The OpenAPI file, as a judge of what the routes take and give. */
final class OpenApiFile {
    static final JsonObject ROOT = JsonParser.parseString(RestApi.openApi()).getAsJsonObject();

    private OpenApiFile() {}

    static JsonObject operation(RestApiRoute route) {
        return child(ROOT, "paths", route.path(), route.method().toLowerCase(Locale.ROOT));
    }

    /** Follows the names, and each reference on the way. */
    static JsonObject child(JsonElement start, String... names) {
        JsonObject at = start.getAsJsonObject();
        if (at.has("$ref")) {
            at = child(ROOT, at.get("$ref").getAsString().substring(2).split("/", -1));
        }
        for (String name : names) {
            assertThat(at.keySet()).contains(name);
            at = child(at.get(name));
        }
        return at;
    }

    static void assertDescribes(RestApiRoute route, WebResponse response) {
        String status = response.status() < 300 ? Integer.toString(response.status()) : "default";
        JsonObject described = child(operation(route), "responses", status);
        response.headers().keySet().stream()
                .filter(header -> header.startsWith("Lograft-"))
                .forEach(header -> child(described, "headers", header));
        if (!response.body().isEmpty()) {
            assertFits(
                    child(described, "content", response.headers().get("Content-Type"), "schema"),
                    JsonParser.parseString(response.body()));
        }
    }

    /** Stricter than JSON Schema, as every field must be described. */
    static void assertFits(JsonObject schema, JsonElement value) {
        if (schema.has("type")) {
            assertThat(listOf(schema.get("type"))).as("type of %s", value).contains(typeOf(value));
        }
        if (schema.has("enum")) {
            assertThat(listOf(schema.get("enum"))).contains(value.getAsString());
        }
        if (schema.has("required")) {
            assertThat(value.getAsJsonObject().keySet()).containsAll(listOf(schema.get("required")));
        }
        if (schema.has("properties")) {
            value.getAsJsonObject()
                    .asMap()
                    .forEach((name, field) -> assertFits(child(schema, "properties", name), field));
        }
        if (schema.has("items")) {
            value.getAsJsonArray().forEach(item -> assertFits(child(schema, "items"), item));
        }
    }

    static List<String> listOf(JsonElement oneOrMany) {
        return oneOrMany instanceof JsonArray many
                ? many.asList().stream().map(JsonElement::getAsString).toList()
                : List.of(oneOrMany.getAsString());
    }

    private static String typeOf(JsonElement value) {
        if (!value.isJsonPrimitive()) {
            return value.isJsonNull() ? "null" : value.isJsonArray() ? "array" : "object";
        }
        return value.getAsJsonPrimitive().isString()
                ? "string"
                : value.getAsJsonPrimitive().isNumber() ? "integer" : "boolean";
    }
}
