package io.lograft.broker.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts between {@link JsonText} and Jackson's trees. A number keeps its text, and the last of two equal names counts.
 * Pure.
 *
 * <p>Jackson's own accessors return 0 or an empty text for a value of another type. Those of this class throw {@link
 * IllegalArgumentException}, as parsing does.
 */
public final class JsonTrees {
    private static final JsonFactory FACTORY = JsonText.factory(JsonText.DEPTH_MAX);

    private JsonTrees() {}

    /** Parses exactly one value. The message for any other text is that of {@link JsonText#describe}. */
    public static JsonNode parse(String text) {
        return parse(FACTORY, text);
    }

    /** Parses exactly one value within the limits of a factory from {@link JsonText#factory}. */
    public static JsonNode parse(JsonFactory factory, String text) {
        try (JsonParser json = JsonText.parser(factory, text)) {
            try {
                if (json.nextToken() == null) {
                    throw new JsonParseException(json, "the text is empty");
                }
                JsonNode value = read(json);
                if (json.nextToken() != null) {
                    throw new JsonParseException(json, "there is text after the JSON", json.currentTokenLocation());
                }
                return value;
            } catch (JsonProcessingException mistake) {
                throw new IllegalArgumentException(JsonText.describe(mistake, json), mistake);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException("reading from memory failed", impossible);
        }
    }

    public static ObjectNode parseObject(String text) {
        return object(parse(text));
    }

    private static JsonNode read(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = newObject();
                for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                    json.nextToken();
                    object.set(name, read(json));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = newArray();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    array.add(read(json));
                }
                yield array;
            }
            case VALUE_STRING -> TextNode.valueOf(json.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new JsonNumberNode(json.currentToken(), json.getText());
            case VALUE_TRUE, VALUE_FALSE -> BooleanNode.valueOf(json.getBooleanValue());
            default -> NullNode.getInstance();
        };
    }

    /** Returns the JSON on one line. A node's {@code toString} has other escapes, and loads an {@code ObjectMapper}. */
    public static String write(JsonNode value) {
        return JsonText.write(json -> write(value, json));
    }

    public static void write(JsonNode value, JsonGenerator json) throws IOException {
        switch (value.getNodeType()) {
            case OBJECT -> {
                json.writeStartObject();
                for (Map.Entry<String, JsonNode> member : value.properties()) {
                    json.writeFieldName(member.getKey());
                    write(member.getValue(), json);
                }
                json.writeEndObject();
            }
            case ARRAY -> {
                json.writeStartArray();
                for (JsonNode element : value) {
                    write(element, json);
                }
                json.writeEndArray();
            }
            case STRING -> json.writeString(value.textValue());
            case NUMBER -> json.writeNumber(value.asText());
            case BOOLEAN -> json.writeBoolean(value.booleanValue());
            case NULL -> json.writeNull();
            default -> throw new IllegalArgumentException("no JSON form for " + value.getNodeType());
        }
    }

    public static ObjectNode newObject() {
        return JsonNodeFactory.instance.objectNode();
    }

    public static ArrayNode newArray() {
        return JsonNodeFactory.instance.arrayNode();
    }

    /** Returns the members of an object in the order of their names. */
    public static Map<String, JsonNode> sortedMembers(JsonNode object) {
        Map<String, JsonNode> members = new TreeMap<>();
        object(object).forEachEntry(members::put);
        return members;
    }

    public static ObjectNode object(JsonNode value) {
        if (value instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalArgumentException("a JSON object is expected");
    }

    public static ArrayNode array(JsonNode value) {
        if (value instanceof ArrayNode array) {
            return array;
        }
        throw new IllegalArgumentException("a JSON array is expected");
    }

    /** Returns true for a string, a number, true and false. The value may be Java's null. */
    public static boolean isScalar(JsonNode value) {
        return value != null && value.isValueNode() && !value.isNull();
    }

    /** Returns a string's content, or the text of another scalar. */
    public static String text(JsonNode value) {
        if (!isScalar(value)) {
            throw new IllegalArgumentException("a JSON string or number is expected");
        }
        return value.asText();
    }

    public static long longOf(JsonNode value) {
        return Long.parseLong(text(value));
    }

    public static int intOf(JsonNode value) {
        return Integer.parseInt(text(value));
    }
}
