package io.lograft.table.upsert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;

/** Sorts the properties in the JSON texts of one key, because their order means nothing. Numbers keep their digits. */
final class SortedJson {
    private boolean hasSeveralProperties;

    /** A text in which no object has several properties stays as it is, as tables of all versions have stored it. */
    String sort(String text) throws InvalidRecordException {
        JsonNode json;
        try {
            json = JsonTrees.parse(text);
        } catch (IllegalArgumentException tooDeep) {
            throw new InvalidRecordException("its key has JSON that cannot be compared: " + tooDeep.getMessage());
        }
        if (!hasSeveralProperties(json)) {
            return text;
        }
        hasSeveralProperties = true;
        return JsonTrees.write(sorted(json));
    }

    /** Returns true if a text so far has had properties that can have another order. */
    boolean hasSorted() {
        return hasSeveralProperties;
    }

    private static boolean hasSeveralProperties(JsonNode json) {
        return (json.isObject() && json.size() > 1) || json.valueStream().anyMatch(SortedJson::hasSeveralProperties);
    }

    private static JsonNode sorted(JsonNode json) {
        return switch (json) {
            case ObjectNode object -> {
                ObjectNode sorted = JsonTrees.newObject();
                JsonTrees.sortedMembers(object).forEach((name, value) -> sorted.set(name, sorted(value)));
                yield sorted;
            }
            case ArrayNode array ->
                JsonTrees.newArray()
                        .addAll(array.valueStream().map(SortedJson::sorted).toList());
            default -> json;
        };
    }
}
