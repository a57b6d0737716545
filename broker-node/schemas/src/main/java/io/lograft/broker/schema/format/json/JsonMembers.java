package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.Findings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares object properties and array items in a JSON Schema compatibility check.
 *
 * <p>An object is open unless {@code additionalProperties} is false. Its documents may then have any further property
 * with any type, so a reader that declares a new property is incompatible.
 */
final class JsonMembers {
    private static final String LENIENT = "set the subject's compatibilityPolicy to LENIENT";

    private final Comparison comparison;
    private final BiFunction<JsonShape, JsonShape, Findings> inner;
    private final Map<String, Predicate<String>> compiled = new HashMap<>();

    JsonMembers(Comparison comparison, BiFunction<JsonShape, JsonShape, Findings> inner) {
        this.comparison = comparison;
        this.inner = inner;
    }

    Findings properties(JsonShape reader, JsonShape writer) {
        Findings found = required(reader, writer);
        for (String name :
                Stream.concat(reader.names(), writer.names()).distinct().toList()) {
            found = found.and(property(name, reader, writer).within(name));
        }
        return found.and(others(additional(reader), additional(writer)))
                .and(patterns(reader, writer))
                .and(dependencies(reader, writer));
    }

    private Findings property(String name, JsonShape reader, JsonShape writer) {
        JsonShape read = schemaOf(name, reader);
        JsonShape written = schemaOf(name, writer);
        if (!declares(writer, name) && written.allowsAll() && !read.allowsAll()) {
            return unlessLenient(
                    "is only in " + comparison.reader() + ", and the object is open in " + comparison.writer()
                            + ", whose records may have it with any type",
                    comparison.cure(
                            LENIENT + ", or begin with \"additionalProperties\": false", "keep it, or " + LENIENT));
        }
        if (!declares(reader, name) && read.allowsNothing() && !written.allowsNothing()) {
            return unlessLenient(
                    "is only in " + comparison.writer() + ", and the object is closed in " + comparison.reader(),
                    comparison.cure("keep it, or ", "leave it out, or ") + LENIENT);
        }
        return inner.apply(read, written);
    }

    private static boolean declares(JsonShape object, String name) {
        return object.all("properties").anyMatch(declared -> declared.has(name));
    }

    private JsonShape schemaOf(String name, JsonShape object) {
        return object.maker().of(object.plain().stream().flatMap(part -> {
            List<JsonNode> own = Stream.concat(
                            Stream.ofNullable(part.path("properties").get(name)),
                            part.path("patternProperties")
                                    .propertyStream()
                                    .filter(pattern -> matches(pattern.getKey(), name))
                                    .map(Map.Entry::getValue))
                    .toList();
            return own.isEmpty() ? Stream.of(part.path("additionalProperties")) : own.stream();
        }));
    }

    private static JsonShape additional(JsonShape object) {
        return object.maker().of(object.all("additionalProperties"));
    }

    /** Two patterns are taken to match different names. A new one gets only a warning, as Confluent lets it pass. */
    private Findings patterns(JsonShape reader, JsonShape writer) {
        Findings found = Findings.NONE;
        List<String> written = patternsOf(writer).toList();
        for (String pattern :
                Stream.concat(patternsOf(reader), written.stream()).distinct().toList()) {
            Findings own = others(ofPattern(pattern, reader), ofPattern(pattern, writer));
            found = found.and(((own.isCompatible() || written.contains(pattern))
                            ? own
                            : Findings.warning("is among the patternProperties only in " + comparison.reader()
                                    + ", and records of " + comparison.writer() + " may not fit it"))
                    .within(pattern));
        }
        return found;
    }

    private static Stream<String> patternsOf(JsonShape object) {
        return object.all("patternProperties").flatMap(JsonNode::propertyStream).map(Map.Entry::getKey);
    }

    private static JsonShape ofPattern(String pattern, JsonShape object) {
        return object.maker()
                .of(object.plain().stream()
                        .map(part -> part.path("patternProperties").has(pattern)
                                ? part.get("patternProperties").get(pattern)
                                : part.path("additionalProperties")));
    }

    private boolean matches(String pattern, String name) {
        comparison.step();
        try {
            return compiled.computeIfAbsent(pattern, JsonPatterns::compile).test(name);
        } catch (IllegalArgumentException unusable) {
            // Only a stored schema can have an invalid pattern, and it must stay comparable.
            return false;
        }
    }

    private Findings others(JsonShape read, JsonShape written) {
        boolean isClosing = read.allowsNothing() ? !written.allowsNothing() : written.allowsAll() && !read.allowsAll();
        return isClosing
                ? unlessLenient(
                        "limits additionalProperties in " + comparison.reader() + " more than in "
                                + comparison.writer(),
                        "keep additionalProperties as it was, or " + LENIENT)
                : inner.apply(read, written).within("[]");
    }

    private Findings unlessLenient(String problem, String cure) {
        return comparison.isLenient() ? Findings.NONE : Findings.refusal(problem, cure);
    }

    private Findings required(JsonShape reader, JsonShape writer) {
        return added(reader.all("required"), writer.all("required"))
                .filter(name -> reader.all("properties")
                        .noneMatch(declared -> declared.path(name).has("default")))
                .map(name -> Findings.refusal(
                                "is required in " + comparison.reader() + ", but not in " + comparison.writer(),
                                comparison.cure("give it a default, or leave it optional", "keep it required"))
                        .within(name))
                .reduce(Findings.NONE, Findings::and);
    }

    private static Stream<String> added(Stream<JsonNode> names, Stream<JsonNode> earlier) {
        Set<String> known =
                earlier.flatMap(JsonNode::valueStream).map(JsonNode::asText).collect(Collectors.toSet());
        return names.flatMap(JsonNode::valueStream).map(JsonNode::asText).filter(name -> !known.contains(name));
    }

    private Findings dependencies(JsonShape reader, JsonShape writer) {
        Findings found = Findings.NONE;
        for (String keyword : List.of("dependentRequired", "dependentSchemas")) {
            for (Map.Entry<String, JsonNode> dependency :
                    reader.plain().getFirst().path(keyword).properties()) {
                JsonNode demanded = dependency.getValue();
                Stream<JsonNode> promised = writer.all(keyword).map(all -> all.path(dependency.getKey()));
                boolean follows = demanded.isArray()
                        ? added(Stream.of(demanded), promised).findAny().isEmpty()
                        : inner.apply(
                                        reader.maker().of(demanded),
                                        writer.maker().of(promised))
                                .isCompatible();
                if (!follows) {
                    found = found.and(Findings.refusal(
                                    "has dependencies in " + comparison.reader() + " that " + comparison.writer()
                                            + " lacks",
                                    comparison.cure("leave them out", "keep them"))
                            .within(dependency.getKey()));
                }
            }
        }
        return found;
    }

    Findings items(JsonShape reader, JsonShape writer) {
        int size = Stream.concat(reader.all("prefixItems"), writer.all("prefixItems"))
                .mapToInt(JsonNode::size)
                .max()
                .orElse(0);
        Findings found = inner.apply(item(reader, size), item(writer, size)).within("[]");
        for (int index = 0; index < size; index++) {
            found = found.and(
                    inner.apply(item(reader, index), item(writer, index)).within("[" + index + "]"));
        }
        return found;
    }

    private static JsonShape item(JsonShape array, int index) {
        return array.maker()
                .of(array.plain().stream()
                        .map(part -> part.path("prefixItems").has(index)
                                ? part.get("prefixItems").get(index)
                                : part.path("items")));
    }
}
