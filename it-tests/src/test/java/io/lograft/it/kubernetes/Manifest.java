package io.lograft.it.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An object of Kubernetes, or a part of one. A path has dots between its fields, and what is missing reads as empty. */
record Manifest(JsonElement json) {
    static Manifest parse(String text) {
        return new Manifest(JsonParser.parseString(text));
    }

    Manifest at(String path) {
        JsonElement found = json;
        for (String field : path.split("\\.", -1)) {
            boolean isThere = found.isJsonObject() && found.getAsJsonObject().has(field);
            found = isThere ? found.getAsJsonObject().get(field) : JsonNull.INSTANCE;
        }
        return new Manifest(found);
    }

    boolean has(String path) {
        return !at(path).json.isJsonNull();
    }

    String text(String path) {
        return has(path) ? at(path).json.getAsString() : "";
    }

    List<Manifest> list(String path) {
        return has(path)
                ? at(path).json.getAsJsonArray().asList().stream()
                        .map(Manifest::new)
                        .toList()
                : List.of();
    }

    Map<String, String> texts(String path) {
        Map<String, String> texts = new TreeMap<>();
        if (has(path)) {
            at(path).json.getAsJsonObject().asMap().forEach((key, value) -> texts.put(key, value.getAsString()));
        }
        return texts;
    }

    String name() {
        return text("metadata.name");
    }
}
