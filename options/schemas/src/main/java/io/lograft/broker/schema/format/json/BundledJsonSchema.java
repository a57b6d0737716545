package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One self-contained JSON Schema document (draft 2020-12) that combines a schema with the parts of other schemas that
 * it references. Each {@code $ref} points into a local table of targets, so no URL ever needs fetching.
 *
 * @param start the JSON pointer to the main schema within the document
 * @param annotations the keywords that were left out and may declare a type, by the identity of their schema
 * @param chars the approximate size of its text
 */
record BundledJsonSchema(
        String start, ObjectNode targets, IdentityHashMap<JsonNode, ObjectNode> annotations, int chars) {
    static final String POINTER = "#/$defs/";

    JsonNode joined() {
        return targets.objectNode().put("$ref", start).set("$defs", targets);
    }

    /** Returns a copy of the joined document that has the annotations. */
    JsonNode annotated() {
        return annotated(joined());
    }

    private JsonNode annotated(JsonNode node) {
        if (node.isArray()) {
            return targets.arrayNode()
                    .addAll(node.valueStream().map(this::annotated).toList());
        }
        if (!node.isObject()) {
            return node;
        }
        ObjectNode copy = targets.objectNode();
        node.forEachEntry((keyword, value) -> copy.set(keyword, annotated(value)));
        return annotations.containsKey(node) ? copy.setAll(annotations.get(node).deepCopy()) : copy;
    }

    JsonNode target(String pointer) {
        return targets.path(pointer.substring(POINTER.length()));
    }

    /** The pointers whose targets are different in the other schema, or refer to one that is. */
    Set<String> changedIn(BundledJsonSchema other) {
        Map<String, List<String>> referrers = new HashMap<>();
        Deque<String> open = new ArrayDeque<>();
        targets.forEachEntry((name, target) -> {
            pointersIn(target)
                    .forEach(pointer -> referrers
                            .computeIfAbsent(pointer, first -> new ArrayList<>())
                            .add(POINTER + name));
            if (!target.equals(other.targets.get(name))) {
                open.add(POINTER + name);
            }
        });
        Set<String> changed = new HashSet<>();
        while (!open.isEmpty()) {
            String pointer = open.removeFirst();
            if (changed.add(pointer)) {
                open.addAll(referrers.getOrDefault(pointer, List.of()));
            }
        }
        return changed;
    }

    /** A property may be named $ref too. */
    static Stream<String> pointersIn(JsonNode schema) {
        return schema.findValues("$ref").stream()
                .flatMap(value -> value.isTextual() ? Stream.of(value.asText()) : pointersIn(value));
    }
}
