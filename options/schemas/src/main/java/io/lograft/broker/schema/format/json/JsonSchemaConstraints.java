package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A JSON Schema flattened, for compatibility checks, into the list of constraints that a document must meet, including
 * those from references and {@code allOf}. {@link JsonSchemaConstraintsFactory} interns these objects, so they are
 * compared by identity.
 *
 * @param plain schemas that have at most one type, and combine no others
 * @param choices schemas whose only keyword is {@code anyOf}
 */
record JsonSchemaConstraints(JsonSchemaConstraintsFactory factory, List<JsonNode> plain, List<JsonNode> choices) {
    static final List<String> ALL_TYPES = List.of("null", "boolean", "integer", "number", "string", "array", "object");

    Stream<JsonNode> parts() {
        return Stream.concat(plain.stream(), choices.stream());
    }

    boolean allowsAll() {
        return plain.isEmpty() && choices.isEmpty();
    }

    boolean allowsNothing() {
        return types().isEmpty();
    }

    /** The values that the plain parts have for a keyword. */
    Stream<JsonNode> all(String keyword) {
        return plain.stream().map(part -> part.get(keyword)).filter(Objects::nonNull);
    }

    /** The types that the plain parts leave, or that they evidently mean. Here "number" is one with a fraction. */
    List<String> types() {
        if (plain.stream().anyMatch(JsonNode::isBoolean)) {
            return List.of();
        }
        List<String> types = values().map(values ->
                        values.stream().map(JsonSchemaConstraints::typeOf).distinct())
                .orElseGet(ALL_TYPES::stream)
                .filter(type -> all("type").allMatch(named -> includes(named.asText(), type)))
                .toList();
        if (types.size() < ALL_TYPES.size()) {
            return types;
        }
        return all("properties").findAny().isPresent()
                ? List.of("object")
                : all("items").findAny().isPresent() ? List.of("array") : types;
    }

    /** Returns the allowed types for a message, or an empty string if all are allowed. */
    String typeName() {
        List<String> types = types();
        return types.size() == ALL_TYPES.size()
                ? ""
                : String.join(" or ", types).replace("integer or number", "number");
    }

    static boolean includes(String named, String type) {
        return named.equals(type) || (named.equals("number") && type.equals("integer"));
    }

    private static String typeOf(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    /** Returns the values that {@code const} and {@code enum} allow, or empty without these keywords. */
    Optional<List<JsonNode>> values() {
        return Stream.concat(
                        all("const").map(List::of),
                        all("enum").map(list -> list.valueStream().toList()))
                .reduce((first, second) ->
                        first.stream().filter(new HashSet<>(second)::contains).toList());
    }

    /** The properties that the plain parts declare. */
    Stream<String> names() {
        return all("properties").flatMap(JsonNode::propertyStream).map(Map.Entry::getKey);
    }

    /**
     * Returns hashes that distinguish this from other branches of a union: of its parts, and of each property's name
     * and schema.
     */
    Stream<Integer> discriminators() {
        return Stream.of(parts(), names(), all("properties").flatMap(JsonNode::propertyStream), all("const"))
                .flatMap(marks -> marks.map(Object::hashCode));
    }
}
