package io.lograft.it.released;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import java.util.Map;
import java.util.TreeMap;

/** The fields of JSON documents by their paths, such as {@code partitions[].leader}, each with the type of its value. */
final class JsonShape {
    private static final String NULL = "null";

    private JsonShape() {}

    /** The fields of all documents, one a line. A field that is null in one and not in another has the other's type. */
    static Map<String, String> of(String lines) {
        Map<String, String> fields = new TreeMap<>();
        lines.lines().filter(line -> !line.isBlank()).forEach(line -> add("", JsonTrees.parse(line), fields));
        return fields;
    }

    /** Whether a program that reads a value of this released type can read one of today's. */
    static boolean isReadable(String released, String today) {
        return today != null && (today.equals(released) || today.equals(NULL) || released.equals(NULL));
    }

    private static void add(String path, JsonNode element, Map<String, String> fields) {
        switch (element.getNodeType()) {
            case OBJECT ->
                element.forEachEntry((name, value) -> add(path.isEmpty() ? name : path + "." + name, value, fields));
            case ARRAY -> {
                fields.putIfAbsent(path + "[]", "list");
                element.forEach(item -> add(path + "[]", item, fields));
            }
            case NULL -> fields.putIfAbsent(path, NULL);
            default -> fields.put(path, element.isNumber() ? "number" : element.isBoolean() ? "boolean" : "string");
        }
    }
}
