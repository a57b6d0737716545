package io.lograft.table.upsert;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.TreeMap;

/** Sorts the properties in the JSON texts of one key, because their order means nothing. Numbers keep their digits. */
final class SortedJson {
    private boolean hasSeveralProperties;

    /** A text in which no object has several properties stays as it is, as tables of all versions have stored it. */
    String sort(String text) throws InvalidRecordException {
        JsonElement json;
        try {
            json = JsonParser.parseString(text);
        } catch (JsonParseException tooDeep) {
            throw new InvalidRecordException("its key has JSON that cannot be compared: " + tooDeep.getMessage());
        }
        if (!hasSeveralProperties(json)) {
            return text;
        }
        hasSeveralProperties = true;
        return sorted(json).toString();
    }

    /** Returns true if a text so far has had properties that can have another order. */
    boolean hasSorted() {
        return hasSeveralProperties;
    }

    private static boolean hasSeveralProperties(JsonElement json) {
        return switch (json) {
            case JsonObject object ->
                object.size() > 1 || object.asMap().values().stream().anyMatch(SortedJson::hasSeveralProperties);
            case JsonArray array -> array.asList().stream().anyMatch(SortedJson::hasSeveralProperties);
            default -> false;
        };
    }

    private static JsonElement sorted(JsonElement json) {
        return switch (json) {
            case JsonObject object -> {
                JsonObject sorted = new JsonObject();
                new TreeMap<>(object.asMap()).forEach((name, value) -> sorted.add(name, sorted(value)));
                yield sorted;
            }
            case JsonArray array -> {
                array.asList().replaceAll(SortedJson::sorted);
                yield array;
            }
            default -> json;
        };
    }
}
