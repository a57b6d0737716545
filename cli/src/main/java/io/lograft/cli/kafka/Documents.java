package io.lograft.cli.kafka;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** JSON of commands as the shapes read it. */
final class Documents {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private Documents() {}

    /** The same document, with line breaks and tabs of its texts spelled out, so that no name can forge a row. */
    static String withEscapedTexts(String json) {
        return ESCAPE.matcher(json)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        "nt".contains(escape.group(1)) ? "\\" + escape.group() : escape.group()));
    }

    /** The objects of a document that is one, or an array of them. */
    static List<JsonObject> objects(String json) {
        JsonElement document = JsonParser.parseString(json);
        return document.isJsonArray() ? objects(document.getAsJsonArray()) : List.of(document.getAsJsonObject());
    }

    static List<JsonObject> objects(JsonArray array) {
        List<JsonObject> objects = new ArrayList<>();
        array.forEach(element -> objects.add(element.getAsJsonObject()));
        return objects;
    }

    /** The objects in an array of an object. */
    static List<JsonObject> objects(JsonObject object, String name) {
        return objects(object.getAsJsonArray(name));
    }

    /** A text, or this where the field is null or missing. */
    static String text(JsonObject object, String name, String otherwise) {
        JsonElement value = object.get(name);
        return value == null || value.isJsonNull() ? otherwise : value.getAsString();
    }

    /** Numbers with commas between. */
    static String list(JsonObject object, String name) {
        return object.getAsJsonArray(name).asList().stream()
                .map(JsonElement::getAsString)
                .collect(Collectors.joining(","));
    }
}
