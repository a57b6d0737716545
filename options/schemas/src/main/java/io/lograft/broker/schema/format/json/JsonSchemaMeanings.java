package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.ValueMeaning;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the units and scales that two JSON Schemas declare for the same places of a document. Kafka Connect's
 * converter names them in titles, which constrain no document, so {@link JsonSchemaCompatibility} does not see them.
 */
final class JsonSchemaMeanings {
    /** A place in a document, with the subschemas that each side has for it. The root has no parent. */
    private record Place(Place parent, String name, List<JsonNode> read, List<JsonNode> written) {}

    private final BundledJsonSchema reader;
    private final BundledJsonSchema writer;
    private final SchemaComparisonContext comparison;
    private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();

    JsonSchemaMeanings(BundledJsonSchema reader, BundledJsonSchema writer, SchemaComparisonContext comparison) {
        this.reader = reader;
        this.writer = writer;
        this.comparison = comparison;
    }

    /** Returns the first difference. */
    SchemaCompatibilityIssues compare() {
        if (!declaresAny(reader) || !declaresAny(writer)) {
            return SchemaCompatibilityIssues.NONE;
        }
        Set<List<List<Integer>>> seen = new HashSet<>();
        Deque<Place> open = new ArrayDeque<>();
        open.add(new Place(null, "", List.of(reader.target(reader.start())), List.of(writer.target(writer.start()))));
        while (!open.isEmpty()) {
            Place place = open.removeFirst();
            List<JsonNode> read = withBranches(reader, place.read());
            List<JsonNode> written = withBranches(writer, place.written());
            if (!seen.add(List.of(numbersOf(read), numbersOf(written)))) {
                continue;
            }
            SchemaCompatibilityIssues found = compare(meaningsOf(reader, read), meaningsOf(writer, written));
            if (!found.isCompatible()) {
                for (Place at = place; at.parent() != null; at = at.parent()) {
                    found = found.within(at.name());
                }
                return found;
            }
            Map<String, List<JsonNode>> writtenMembers = membersOf(written);
            membersOf(read).forEach((name, schemas) -> {
                if (writtenMembers.containsKey(name)) {
                    open.add(new Place(place, name, schemas, writtenMembers.get(name)));
                }
            });
        }
        return SchemaCompatibilityIssues.NONE;
    }

    private SchemaCompatibilityIssues compare(List<ValueMeaning> read, List<ValueMeaning> written) {
        Set<ValueMeaning> known = new HashSet<>(read);
        return ValueMeaning.compare(
                read.stream().findFirst(),
                written.stream().filter(meaning -> !known.contains(meaning)).findFirst(),
                comparison);
    }

    private static boolean declaresAny(BundledJsonSchema bundle) {
        return bundle.annotations().values().stream()
                .anyMatch(annotations -> meaningOf(annotations).isPresent());
    }

    private static List<ValueMeaning> meaningsOf(BundledJsonSchema bundle, List<JsonNode> schemas) {
        return schemas.stream()
                .flatMap(schema -> Stream.ofNullable(bundle.annotations().get(schema)))
                .flatMap(annotations -> meaningOf(annotations).stream())
                .toList();
    }

    private static Optional<ValueMeaning> meaningOf(JsonNode annotations) {
        return ValueMeaning.ofConnectType(
                annotations.path("title").asText(),
                annotations.path("connect.parameters").path("scale").asText("0"));
    }

    /** Adds the schemas that these refer to or combine. */
    private List<JsonNode> withBranches(BundledJsonSchema bundle, List<JsonNode> schemas) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<JsonNode> all = new ArrayList<>(schemas.stream().filter(seen::add).toList());
        for (int index = 0; index < all.size(); index++) {
            comparison.step();
            JsonNode schema = all.get(index);
            Stream.concat(
                            Stream.ofNullable(schema.path("$ref").textValue()).map(bundle::target),
                            Stream.of("allOf", "anyOf", "oneOf")
                                    .flatMap(keyword -> schema.path(keyword).valueStream()))
                    .filter(seen::add)
                    .forEach(all::add);
        }
        return all;
    }

    private List<Integer> numbersOf(List<JsonNode> schemas) {
        schemas.forEach(schema -> numbers.putIfAbsent(schema, numbers.size()));
        return schemas.stream().map(numbers::get).toList();
    }

    /** The elements of an array and the values of a map have the name {@code []}. */
    private Map<String, List<JsonNode>> membersOf(List<JsonNode> schemas) {
        Map<String, List<JsonNode>> members = new TreeMap<>();
        for (JsonNode schema : schemas) {
            Stream.concat(
                            schema.path("properties").propertyStream(),
                            Stream.of("items", "additionalProperties")
                                    .filter(schema::has)
                                    .map(keyword -> Map.entry("[]", schema.get(keyword))))
                    .forEach(member -> {
                        comparison.step();
                        members.computeIfAbsent(member.getKey(), first -> new ArrayList<>())
                                .add(member.getValue());
                    });
        }
        return members;
    }
}
