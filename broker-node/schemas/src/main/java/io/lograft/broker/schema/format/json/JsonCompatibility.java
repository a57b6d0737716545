package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.ComparedPairs;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.Findings;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Whether one JSON Schema accepts the documents of another. This class takes references, {@code allOf}, branches and
 * lists of types apart, until {@link JsonKeywords} can compare two plain schemas.
 */
final class JsonCompatibility {
    private static final List<String> COMBINING = List.of("$ref", "allOf", "anyOf", "oneOf");

    private final JsonDocuments readers;
    private final JsonDocuments writers;
    private final Comparison comparison;
    private final ComparedPairs<JsonNode> pairs;
    private final JsonKeywords keywords;

    /** The pairs are known by identity, so a schema must have the same pieces each time. */
    private final IdentityHashMap<JsonNode, List<JsonNode>> knownParts = new IdentityHashMap<>();

    private final IdentityHashMap<JsonNode, List<JsonNode>> knownBranches = new IdentityHashMap<>();

    JsonCompatibility(JsonDocuments readers, JsonDocuments writers, Comparison comparison) {
        this.readers = readers;
        this.writers = writers;
        this.comparison = comparison;
        this.pairs = new ComparedPairs<>(comparison, this::schemas);
        this.keywords = new JsonKeywords(
                comparison,
                this::compare,
                (mine, theirs) -> new JsonCompatibility(writers, readers, comparison).compare(theirs, mine));
    }

    Findings compare(JsonNode reader, JsonNode writer) {
        return pairs.compare(reader, writer);
    }

    private Findings schemas(JsonNode reader, JsonNode writer) {
        if (JsonKeywords.allowsAll(reader) || JsonKeywords.allowsNothing(writer)) {
            return Findings.NONE;
        }
        List<JsonNode> demanded = knownParts.computeIfAbsent(reader, schema -> parts(schema, readers));
        List<JsonNode> promised = knownParts.computeIfAbsent(writer, schema -> parts(schema, writers));
        if (!isItself(demanded, reader) || !isItself(promised, writer)) {
            return IntStream.range(0, demanded.size())
                    .mapToObj(index -> followsFromSome(demanded.get(index), promised, index))
                    .reduce(Findings.NONE, Findings::and);
        }
        List<JsonNode> accepted = knownBranches.computeIfAbsent(reader, JsonCompatibility::branches);
        List<JsonNode> written = knownBranches.computeIfAbsent(writer, JsonCompatibility::branches);
        if (!isItself(accepted, reader) || !isItself(written, writer)) {
            return written.stream().map(branch -> readBySome(accepted, branch)).reduce(Findings.NONE, Findings::and);
        }
        return keywords.compare(reader, writer);
    }

    @SuppressWarnings("ReferenceEquality") // Equal trees may have different targets.
    private static boolean isItself(List<JsonNode> pieces, JsonNode schema) {
        return pieces.size() == 1 && pieces.getFirst() == schema;
    }

    private Findings followsFromSome(JsonNode demand, List<JsonNode> promised, int index) {
        for (JsonNode promise : promised) {
            Findings found = compare(demand, promise);
            if (found.isCompatible()) {
                return found;
            }
        }
        return index < promised.size()
                ? compare(demand, promised.get(index))
                : Findings.refusal(
                        "has a further condition, such as a branch of allOf, in " + comparison.reader() + " that "
                                + comparison.writer() + " lacks",
                        comparison.cure("leave it out", "keep it"));
    }

    private Findings readBySome(List<JsonNode> accepted, JsonNode written) {
        String type = JsonKeywords.type(written.has("$ref") ? writers.target(written) : written);
        Findings closest = Findings.refusal(
                "has a branch" + (type.isEmpty() ? "" : " of type " + type) + " in " + comparison.writer()
                        + ", but not in " + comparison.reader(),
                comparison.cure("keep that branch", "leave that branch out"));
        for (JsonNode branch : accepted) {
            Findings found = compare(branch, written);
            if (found.isCompatible()) {
                return found;
            }
            if (JsonKeywords.type(branch.has("$ref") ? readers.target(branch) : branch)
                    .equals(type)) {
                closest = found;
            }
        }
        return closest;
    }

    /** The schemas that a document must all fit. */
    private static List<JsonNode> parts(JsonNode schema, JsonDocuments documents) {
        if (!(schema instanceof ObjectNode whole) || COMBINING.stream().noneMatch(schema::has)) {
            return List.of(schema);
        }
        List<JsonNode> parts = new ArrayList<>();
        ObjectNode own = copy(whole).remove(COMBINING);
        if (!JsonKeywords.allowsAll(own)) {
            parts.add(own);
        }
        if (schema.has("$ref")) {
            parts.add(documents.target(schema));
        }
        schema.path("allOf").forEach(parts::add);
        boolean isOnlyBranches = parts.isEmpty() && schema.has("anyOf") != schema.has("oneOf");
        Stream.of("anyOf", "oneOf")
                .filter(schema::has)
                .forEach(keyword -> parts.add(copy(whole).retain(keyword)));
        return isOnlyBranches ? List.of(schema) : parts.isEmpty() ? List.of(own) : parts;
    }

    /** The schemas of which a document must fit one. */
    private static List<JsonNode> branches(JsonNode schema) {
        if (schema.has("anyOf") || schema.has("oneOf")) {
            return schema.path(schema.has("anyOf") ? "anyOf" : "oneOf")
                    .valueStream()
                    .toList();
        }
        if (schema instanceof ObjectNode whole && schema.path("type").isArray()) {
            return schema.get("type")
                    .valueStream()
                    .<JsonNode>map(type -> copy(whole).put("type", type.asText()))
                    .toList();
        }
        return List.of(schema);
    }

    private static ObjectNode copy(ObjectNode schema) {
        return schema.objectNode().setAll(schema);
    }
}
