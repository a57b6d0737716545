package io.lograft.broker.schema.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Strictly parses the JSON of schemas and records, and prints JSON in a canonical form for comparing schemas. */
public final class CanonicalJson {
    private static final Pattern LOCATION = Pattern.compile("at line \\d+ column \\d+");
    private static final int NESTING_MAX = 1000;

    private CanonicalJson() {}

    public static JsonElement parseSchema(String text) throws InvalidSchemaException {
        try {
            JsonReader in = StrictJsonReaders.of(text, NESTING_MAX);
            JsonElement parsed = JsonParser.parseReader(in);
            if (in.peek() != JsonToken.END_DOCUMENT) {
                throw new InvalidSchemaException("it has text after its JSON");
            }
            return parsed;
        } catch (JsonParseException | IOException malformed) {
            Matcher location = LOCATION.matcher(String.valueOf(malformed.getMessage()));
            throw new InvalidSchemaException("it is not valid JSON" + (location.find() ? " " + location.group() : ""));
        }
    }

    public static JsonElement parseRecord(String text) throws PayloadDecodeException {
        try {
            return parseSchema(text);
        } catch (InvalidSchemaException malformed) {
            throw new PayloadDecodeException(malformed.getMessage());
        }
    }

    /** Prints JSON with sorted keys and normalized numbers, so that 1.0 becomes 1. */
    public static String canonical(JsonElement value) {
        return normalized(value).toString();
    }

    private static JsonElement normalized(JsonElement value) {
        if (value instanceof JsonObject object) {
            JsonObject sorted = new JsonObject();
            new TreeMap<>(object.asMap()).forEach((name, member) -> sorted.add(name, normalized(member)));
            return sorted;
        }
        if (value instanceof JsonArray array) {
            JsonArray elements = new JsonArray();
            array.forEach(element -> elements.add(normalized(element)));
            return elements;
        }
        return value instanceof JsonPrimitive scalar && scalar.isNumber()
                ? new JsonPrimitive(scalar.getAsBigDecimal().stripTrailingZeros())
                : value;
    }
}
