package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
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
 * <p>Unless the writer's schema sets {@code additionalProperties} to false, its documents may have undeclared
 * properties of any type. A reader's schema that declares a new property is then incompatible, because existing
 * documents may have that property with another type.
 */
final class JsonSchemaPropertyComparer {
    private static final String LENIENT = "set the subject's compatibilityPolicy to LENIENT";

    private final SchemaComparisonContext comparison;
    private final BiFunction<JsonSchemaConstraints, JsonSchemaConstraints, SchemaCompatibilityIssues> inner;
    private final Map<String, Predicate<String>> compiled = new HashMap<>();

    JsonSchemaPropertyComparer(
            SchemaComparisonContext comparison,
            BiFunction<JsonSchemaConstraints, JsonSchemaConstraints, SchemaCompatibilityIssues> inner) {
        this.comparison = comparison;
        this.inner = inner;
    }

    SchemaCompatibilityIssues properties(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        SchemaCompatibilityIssues found = required(reader, writer);
        for (String name :
                Stream.concat(reader.names(), writer.names()).distinct().toList()) {
            found = found.and(property(name, reader, writer).within(name));
        }
        return found.and(others(additional(reader), additional(writer)))
                .and(patterns(reader, writer))
                .and(dependencies(reader, writer));
    }

    private SchemaCompatibilityIssues property(
            String name, JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        JsonSchemaConstraints read = schemaOf(name, reader);
        JsonSchemaConstraints written = schemaOf(name, writer);
        if (!declares(writer, name) && written.allowsAll() && !read.allowsAll()) {
            return unlessLenient(
                    "is only in " + comparison.reader() + ", and the object is open in " + comparison.writer()
                            + ", whose records may have it with any type",
                    comparison.fixFor(
                            LENIENT + ", or begin with \"additionalProperties\": false", "keep it, or " + LENIENT));
        }
        if (!declares(reader, name) && read.allowsNothing() && !written.allowsNothing()) {
            return unlessLenient(
                    "is only in " + comparison.writer() + ", and the object is closed in " + comparison.reader(),
                    comparison.fixFor("keep it, or ", "leave it out, or ") + LENIENT);
        }
        return inner.apply(read, written);
    }

    private static boolean declares(JsonSchemaConstraints object, String name) {
        return object.all("properties").anyMatch(declared -> declared.has(name));
    }

    private JsonSchemaConstraints schemaOf(String name, JsonSchemaConstraints object) {
        return object.factory().of(object.plain().stream().flatMap(part -> {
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

    private static JsonSchemaConstraints additional(JsonSchemaConstraints object) {
        return object.factory().of(object.all("additionalProperties"));
    }

    /** Two patterns are taken to match different names. A new one gets only a warning, as Confluent lets it pass. */
    private SchemaCompatibilityIssues patterns(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        List<String> written = patternsOf(writer).toList();
        for (String pattern :
                Stream.concat(patternsOf(reader), written.stream()).distinct().toList()) {
            SchemaCompatibilityIssues own = others(ofPattern(pattern, reader), ofPattern(pattern, writer));
            found = found.and(((own.isCompatible() || written.contains(pattern))
                            ? own
                            : SchemaCompatibilityIssues.warning(
                                    "is among the patternProperties only in " + comparison.reader()
                                            + ", and records of " + comparison.writer() + " may not fit it"))
                    .within(pattern));
        }
        return found;
    }

    private static Stream<String> patternsOf(JsonSchemaConstraints object) {
        return object.all("patternProperties").flatMap(JsonNode::propertyStream).map(Map.Entry::getKey);
    }

    private static JsonSchemaConstraints ofPattern(String pattern, JsonSchemaConstraints object) {
        return object.factory()
                .of(object.plain().stream()
                        .map(part -> part.path("patternProperties").has(pattern)
                                ? part.get("patternProperties").get(pattern)
                                : part.path("additionalProperties")));
    }

    private boolean matches(String pattern, String name) {
        comparison.step();
        try {
            return compiled.computeIfAbsent(pattern, JsonSchemaRegexCompiler::compile)
                    .test(name);
        } catch (IllegalArgumentException unusable) {
            // Only a stored schema can have an invalid pattern, and it must stay comparable.
            return false;
        }
    }

    private SchemaCompatibilityIssues others(JsonSchemaConstraints read, JsonSchemaConstraints written) {
        boolean isClosing = read.allowsNothing() ? !written.allowsNothing() : written.allowsAll() && !read.allowsAll();
        return isClosing
                ? unlessLenient(
                        "limits additionalProperties in " + comparison.reader() + " more than in "
                                + comparison.writer(),
                        "keep additionalProperties as it was, or " + LENIENT)
                : inner.apply(read, written).within("[]");
    }

    private SchemaCompatibilityIssues unlessLenient(String problem, String fix) {
        return comparison.isLenient()
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(problem, fix);
    }

    private SchemaCompatibilityIssues required(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        return added(reader.all("required"), writer.all("required"))
                .filter(name -> reader.all("properties")
                        .noneMatch(declared -> declared.path(name).has("default")))
                .map(name -> SchemaCompatibilityIssues.refusal(
                                "is required in " + comparison.reader() + ", but not in " + comparison.writer(),
                                comparison.fixFor("give it a default, or leave it optional", "keep it required"))
                        .within(name))
                .reduce(SchemaCompatibilityIssues.NONE, SchemaCompatibilityIssues::and);
    }

    private static Stream<String> added(Stream<JsonNode> names, Stream<JsonNode> earlier) {
        Set<String> known =
                earlier.flatMap(JsonNode::valueStream).map(JsonNode::asText).collect(Collectors.toSet());
        return names.flatMap(JsonNode::valueStream).map(JsonNode::asText).filter(name -> !known.contains(name));
    }

    private SchemaCompatibilityIssues dependencies(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        for (String keyword : List.of("dependentRequired", "dependentSchemas")) {
            for (Map.Entry<String, JsonNode> dependency :
                    reader.plain().getFirst().path(keyword).properties()) {
                JsonNode demanded = dependency.getValue();
                Stream<JsonNode> promised = writer.all(keyword).map(all -> all.path(dependency.getKey()));
                boolean follows = demanded.isArray()
                        ? added(Stream.of(demanded), promised).findAny().isEmpty()
                        : inner.apply(
                                        reader.factory().of(demanded),
                                        writer.factory().of(promised))
                                .isCompatible();
                if (!follows) {
                    found = found.and(SchemaCompatibilityIssues.refusal(
                                    "has dependencies in " + comparison.reader() + " that " + comparison.writer()
                                            + " lacks",
                                    comparison.fixFor("leave them out", "keep them"))
                            .within(dependency.getKey()));
                }
            }
        }
        return found;
    }

    SchemaCompatibilityIssues items(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        int size = Stream.concat(reader.all("prefixItems"), writer.all("prefixItems"))
                .mapToInt(JsonNode::size)
                .max()
                .orElse(0);
        SchemaCompatibilityIssues found =
                inner.apply(item(reader, size), item(writer, size)).within("[]");
        for (int index = 0; index < size; index++) {
            found = found.and(
                    inner.apply(item(reader, index), item(writer, index)).within("[" + index + "]"));
        }
        return found;
    }

    private static JsonSchemaConstraints item(JsonSchemaConstraints array, int index) {
        return array.factory()
                .of(array.plain().stream()
                        .map(part -> part.path("prefixItems").has(index)
                                ? part.get("prefixItems").get(index)
                                : part.path("items")));
    }
}
