package io.lograft.broker.schema.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonText;
import io.lograft.broker.text.JsonTrees;
import java.util.regex.Pattern;

/** Strictly parses the JSON of schemas and records, and prints JSON in a canonical form for comparing schemas. */
public final class CanonicalJson {
    private static final JsonFactory FACTORY = JsonText.factory(1_000);

    /** An escaped backslash, which begins no further escape, or the escape of a surrogate. */
    private static final Pattern SURROGATE = Pattern.compile("\\\\(?:\\\\|u([dD][89a-fA-F]\\p{XDigit}{2}))");

    private CanonicalJson() {}

    public static JsonNode parseSchema(String text) throws InvalidSchemaException {
        try {
            return JsonTrees.parse(FACTORY, unescapeSurrogates(text));
        } catch (IllegalArgumentException malformed) {
            throw new InvalidSchemaException("it is not valid JSON at " + malformed.getMessage());
        }
    }

    /**
     * Returns JSON with the same meaning, in which surrogates are not escaped. Stored schemas and records may have the
     * escape for half of a pair in a name, which Jackson refuses.
     */
    public static String unescapeSurrogates(String json) {
        return SURROGATE
                .matcher(json)
                .replaceAll(escape ->
                        escape.group(1) == null ? "$0" : Character.toString(Integer.parseInt(escape.group(1), 16)));
    }

    public static JsonNode parseRecord(String text) throws PayloadDecodeException {
        try {
            return JsonTrees.parse(FACTORY, text);
        } catch (IllegalArgumentException malformed) {
            throw new PayloadDecodeException("it is not valid JSON at " + malformed.getMessage());
        }
    }

    /** Prints JSON with sorted keys and normalized numbers, so that 1.0 becomes 1. */
    public static String canonical(JsonNode value) {
        return JsonTrees.write(normalized(value));
    }

    private static JsonNode normalized(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode sorted = JsonTrees.newObject();
            JsonTrees.sortedMembers(object).forEach((name, member) -> sorted.set(name, normalized(member)));
            return sorted;
        }
        if (value instanceof ArrayNode array) {
            ArrayNode elements = JsonTrees.newArray();
            array.forEach(element -> elements.add(normalized(element)));
            return elements;
        }
        return value.isNumber() ? DecimalNode.valueOf(value.decimalValue().stripTrailingZeros()) : value;
    }
}
