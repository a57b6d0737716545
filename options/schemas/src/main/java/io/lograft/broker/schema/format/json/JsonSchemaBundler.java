package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.SchemaTaskTimeoutException;
import io.lograft.broker.schema.format.json.JsonSchemaRefResolver.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Bundles a JSON Schema and the parts of other schemas that it references into one {@link BundledJsonSchema}. An
 * instance builds one bundle.
 *
 * <p>The target of a dynamic reference depends on the path by which validation reaches the reference. So a target is
 * copied once for each set of dynamic anchors that it is reached with, and the copies have only static references.
 */
final class JsonSchemaBundler {
    private static final int NAME_CHARS = 16;

    /** These constrain nothing, but can say that a value is a date, a time or a decimal. */
    private static final List<String> TYPE_ANNOTATIONS =
            List.of("format", "title", "connect.type", "connect.parameters");

    /** The outermost schema of each dynamic anchor on the way. Equal scopes have the same name. */
    private record Scope(Map<String, Target> anchors, String name) {}

    private record Waiting(String name, JsonNode schema, Scope scope) {}

    private final JsonSchemaRefResolver resources;
    private final ObjectNode targets = JsonNodeFactory.instance.objectNode();
    private final IdentityHashMap<JsonNode, Map<String, String>> namesByScope = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, ObjectNode> annotations = new IdentityHashMap<>(1);
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int chars;

    private JsonSchemaBundler(JsonSchemaRefResolver resources) {
        this.resources = resources;
    }

    /** A reference without a target allows any value. */
    static BundledJsonSchema bundle(JsonNode root, JsonSchemaRefResolver resources) {
        JsonSchemaBundler joiner = new JsonSchemaBundler(resources);
        String start = joiner.pointerTo(new Target("#", root), new Scope(Map.of(), ""));
        while (!joiner.waiting.isEmpty()) {
            Waiting next = joiner.waiting.removeFirst();
            joiner.targets.set(next.name, joiner.copy(next.schema, next.scope));
        }
        return new BundledJsonSchema(start, joiner.targets, joiner.annotations, joiner.chars);
    }

    private String pointerTo(Target target, Scope scope) {
        return BundledJsonSchema.POINTER
                + namesByScope
                        .computeIfAbsent(target.schema(), first -> new HashMap<>())
                        .computeIfAbsent(scope.name, first -> {
                            String usual = ParsedSchema.digest(target.address() + scope.name)
                                    .substring(0, NAME_CHARS);
                            // Two documents may claim the same id.
                            String name = "t" + usual + (targets.has("t" + usual) ? targets.size() : "");
                            targets.put(name, true);
                            waiting.add(new Waiting(name, target.schema(), scope));
                            return name;
                        });
    }

    private JsonNode copy(JsonNode node, Scope outer) {
        count(2);
        if (node.isArray()) {
            return targets.arrayNode()
                    .addAll(node.valueStream()
                            .map(element -> copy(element, outer))
                            .toList());
        }
        if (!(node instanceof ObjectNode schema)) {
            return node;
        }
        JsonSchemaRefResolver.Resource home = resources.resourceOf(schema);
        Scope scope = entering(home, outer);
        ObjectNode copy = targets.objectNode();
        if (TYPE_ANNOTATIONS.stream().anyMatch(schema::has)) {
            annotations.put(
                    copy, targets.objectNode().<ObjectNode>setAll(schema).retain(TYPE_ANNOTATIONS));
        }
        List<Target> referred = new ArrayList<>();
        home.draft().upgraded(schema).forEachEntry((keyword, value) -> {
            count(keyword.length());
            if (JsonSchemaDraftVersion.REFERRING.contains(keyword)) {
                resolve(schema, keyword, scope).ifPresent(referred::add);
            } else if (JsonSchemaDraftVersion.WITH_SCHEMAS.contains(keyword)) {
                copy.set(keyword, copy(value, scope));
            } else if (JsonSchemaDraftVersion.WITH_NAMED_SCHEMAS.contains(keyword)) {
                ObjectNode members = copy.putObject(keyword);
                value.forEachEntry((name, member) -> {
                    count(name.length());
                    members.set(name, copy(member, scope));
                });
            } else {
                count((value.isValueNode() ? value.asText() : value.toString()).length());
                copy.set(keyword, value);
            }
        });
        for (Target target : referred) {
            (copy.has("$ref") ? copy.withArrayProperty("allOf").addObject() : copy)
                    .put("$ref", pointerTo(target, scope));
        }
        return copy;
    }

    private Scope entering(JsonSchemaRefResolver.Resource resource, Scope outer) {
        if (outer.anchors.keySet().containsAll(resource.dynamicAnchors().keySet())) {
            return outer;
        }
        Map<String, Target> anchors = new TreeMap<>(resource.dynamicAnchors());
        anchors.putAll(outer.anchors);
        String name = anchors.values().stream().map(Target::address).toList().toString();
        count(name.length());
        return new Scope(anchors, name);
    }

    /** A reference is dynamic only if the schema that it names has a dynamic anchor itself. */
    private Optional<Target> resolve(JsonNode schema, String keyword, Scope scope) {
        String ref = schema.get(keyword).asText();
        String anchor = JsonSchemaRefResolver.fragment(ref);
        return resources.find(schema, ref).map(named -> {
            boolean isDynamic = switch (keyword) {
                case "$dynamicRef" ->
                    anchor.equals(named.schema().path("$dynamicAnchor").textValue());
                case "$recursiveRef" -> named.schema().path("$recursiveAnchor").booleanValue();
                default -> false;
            };
            return isDynamic ? scope.anchors.getOrDefault(anchor, named) : named;
        });
    }

    private void count(int more) {
        SchemaTaskTimeoutException.throwIfInterrupted();
        chars += more;
        if (chars > SchemaLimits.CHARS_WITH_REFERENCES_MAX) {
            throw new IllegalArgumentException(
                    "its references expand to more than " + SchemaLimits.CHARS_WITH_REFERENCES_MAX + " characters");
        }
    }
}
