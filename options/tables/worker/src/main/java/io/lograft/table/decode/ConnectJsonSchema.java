package io.lograft.table.decode;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;

/** Translates the schema that Kafka Connect's JsonConverter puts into each record to a JSON Schema. */
final class ConnectJsonSchema {
    private ConnectJsonSchema() {}

    /** Returns empty if the JSON is no schema of Kafka Connect. */
    static Optional<JsonNode> translate(JsonNode connect) {
        return connect.path("optional").isBoolean() && connect.path("type").isTextual()
                ? Optional.of(of(connect))
                : Optional.empty();
    }

    private static ObjectNode of(JsonNode connect) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        String name = connect.path("name").asText();
        schema.put("title", name).set("connect.parameters", connect.path("parameters"));
        switch (connect.path("type").asText()) {
            case "boolean" -> schema.put("type", "boolean");
            case "int8", "int16", "int32", "int64" -> schema.put("type", "integer");
            case "float", "double" -> schema.put("type", "number");
            case "string" -> schema.put("type", "string");
            case "bytes" ->
                schema.put("type", name.equals(DeclaredColumnTypes.CONNECT_DECIMAL) ? "number" : "string")
                        .put("connect.type", "bytes");
            case "array" -> schema.put("type", "array").set("items", of(connect.path("items")));
            case "struct" -> {
                ObjectNode properties = schema.put("type", "object")
                        .put("additionalProperties", false)
                        .putObject("properties");
                connect.path("fields")
                        .forEach(field -> properties.set(field.path("field").asText(), of(field)));
            }
            default -> {
                // A map with other keys is a list of pairs, which stays JSON text.
                if (connect.at("/keys/type").asText().equals("string")) {
                    schema.put("type", "object").set("additionalProperties", of(connect.path("values")));
                }
            }
        }
        return schema;
    }
}
