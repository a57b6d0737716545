package io.lograft.it.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.lograft.broker.text.JsonTrees;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** An object of Kubernetes, or a part of one. A path has dots between its fields, and what is missing reads as empty. */
record Manifest(JsonNode json) {
    static Manifest parse(String text) {
        return new Manifest(JsonTrees.parse(text));
    }

    Manifest at(String path) {
        JsonNode found = json;
        for (String field : path.split("\\.", -1)) {
            boolean isThere = found.isObject() && found.has(field);
            found = isThere ? found.get(field) : NullNode.getInstance();
        }
        return new Manifest(found);
    }

    boolean has(String path) {
        return !at(path).json.isNull();
    }

    String text(String path) {
        return has(path) ? JsonTrees.text(at(path).json) : "";
    }

    List<Manifest> list(String path) {
        return has(path)
                ? JsonTrees.array(at(path).json)
                        .valueStream()
                        .map(Manifest::new)
                        .toList()
                : List.of();
    }

    Map<String, String> texts(String path) {
        Map<String, String> texts = new TreeMap<>();
        if (has(path)) {
            JsonTrees.object(at(path).json).forEachEntry((key, value) -> texts.put(key, JsonTrees.text(value)));
        }
        return texts;
    }

    String name() {
        return text("metadata.name");
    }
}
