package io.lograft.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Derives a JSON Schema that fits all values of a sample. It requires no property, and allows further ones. */
final class JsonSchemaInference {
    /** An object with more names is probably a map, whose names are data. */
    private static final int PROPERTIES_MAX = 500;

    private static final int DEPTH_MAX = 16;
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
    private static final Pattern DATE_TIME =
            Pattern.compile(DATE + "T\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");

    private final int depth;
    private final SortedSet<String> types = new TreeSet<>();
    private final SortedSet<String> formats = new TreeSet<>();
    private final Map<String, JsonSchemaInference> properties = new LinkedHashMap<>();
    private JsonSchemaInference items;
    private boolean isMap;

    JsonSchemaInference() {
        this(0);
    }

    private JsonSchemaInference(int depth) {
        this.depth = depth;
    }

    void add(JsonNode value) {
        switch (value.getNodeType()) {
            case OBJECT -> addObject(value);
            case ARRAY -> addArray(value);
            case BOOLEAN -> types.add("boolean");
            case NUMBER -> types.add(value.isIntegralNumber() ? "integer" : "number");
            case STRING -> {
                types.add("string");
                formats.add(formatOf(value.textValue()));
            }
            default -> types.add("null");
        }
    }

    private static String formatOf(String text) {
        if (DATE.matcher(text).matches()) {
            return "date";
        }
        return DATE_TIME.matcher(text).matches() ? "date-time" : "";
    }

    private void addObject(JsonNode object) {
        types.add("object");
        if (!isMap && depth < DEPTH_MAX) {
            object.forEachEntry((name, value) -> properties
                    .computeIfAbsent(name, first -> new JsonSchemaInference(depth + 1))
                    .add(value));
        }
        if (depth > 0 && properties.size() > PROPERTIES_MAX) {
            isMap = true;
            properties.clear();
        }
    }

    private void addArray(JsonNode array) {
        types.add("array");
        if (depth < DEPTH_MAX) {
            items = items == null ? new JsonSchemaInference(depth + 1) : items;
            array.forEach(items::add);
        }
    }

    ObjectNode schema() {
        ObjectNode schema = JsonTrees.newObject();
        ArrayNode names = JsonTrees.newArray();
        types.stream()
                .filter(type -> !(type.equals("integer") && types.contains("number")))
                .forEach(names::add);
        // A sample of only nulls says nothing about the type.
        if (types.stream().anyMatch(type -> !type.equals("null"))) {
            schema.set("type", names.size() == 1 ? names.get(0) : names);
        }
        if (formats.size() == 1 && !formats.first().isEmpty()) {
            schema.put("format", formats.first());
        }
        if (!properties.isEmpty()) {
            ObjectNode all = JsonTrees.newObject();
            properties.forEach((name, property) -> all.set(name, property.schema()));
            schema.set("properties", all);
        }
        if (items != null) {
            schema.set("items", items.schema());
        }
        return schema;
    }
}
