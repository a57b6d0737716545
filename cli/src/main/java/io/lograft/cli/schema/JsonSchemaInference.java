package io.lograft.cli.schema;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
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
    private static final Pattern INTEGER = Pattern.compile("-?\\d+");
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

    void add(JsonElement value) {
        switch (value) {
            case JsonObject object -> addObject(object);
            case JsonArray array -> addArray(array);
            case JsonPrimitive scalar when scalar.isBoolean() -> types.add("boolean");
            case JsonPrimitive scalar
            when scalar.isNumber() ->
                types.add(INTEGER.matcher(scalar.getAsString()).matches() ? "integer" : "number");
            case JsonPrimitive text -> {
                types.add("string");
                formats.add(formatOf(text.getAsString()));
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

    private void addObject(JsonObject object) {
        types.add("object");
        if (!isMap && depth < DEPTH_MAX) {
            object.asMap()
                    .forEach((name, value) -> properties
                            .computeIfAbsent(name, first -> new JsonSchemaInference(depth + 1))
                            .add(value));
        }
        if (depth > 0 && properties.size() > PROPERTIES_MAX) {
            isMap = true;
            properties.clear();
        }
    }

    private void addArray(JsonArray array) {
        types.add("array");
        if (depth < DEPTH_MAX) {
            items = items == null ? new JsonSchemaInference(depth + 1) : items;
            array.forEach(items::add);
        }
    }

    JsonObject schema() {
        JsonObject schema = new JsonObject();
        JsonArray names = new JsonArray();
        types.stream()
                .filter(type -> !(type.equals("integer") && types.contains("number")))
                .forEach(names::add);
        // A sample of only nulls says nothing about the type.
        if (types.stream().anyMatch(type -> !type.equals("null"))) {
            schema.add("type", names.size() == 1 ? names.get(0) : names);
        }
        if (formats.size() == 1 && !formats.first().isEmpty()) {
            schema.addProperty("format", formats.first());
        }
        if (!properties.isEmpty()) {
            JsonObject all = new JsonObject();
            properties.forEach((name, property) -> all.add(name, property.schema()));
            schema.add("properties", all);
        }
        if (items != null) {
            schema.add("items", items.schema());
        }
        return schema;
    }
}
