package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.ComparedPairs;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.Findings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether a reader JSON Schema accepts the documents of a writer schema. Each constraint of the reader must be
 * implied by the writer's constraints. This class splits the unions of both, until {@link JsonKeywords} can compare
 * plain schemas.
 */
final class JsonCompatibility {
    /** The branches of a choice, also by their {@link JsonShape#marks}. */
    private record Union(List<JsonShape> branches, Map<Integer, List<JsonShape>> byMark) {}

    private final Set<String> changedPointers;
    private final Comparison comparison;
    private final ComparedPairs<JsonShape> pairs;
    private final JsonKeywords keywords;
    private final IdentityHashMap<JsonShape, Union> unions = new IdentityHashMap<>();

    private JsonCompatibility(Set<String> changedPointers, Comparison comparison) {
        this.changedPointers = changedPointers;
        this.comparison = comparison;
        this.pairs = new ComparedPairs<>(comparison, this::shapes);
        this.keywords = new JsonKeywords(comparison, pairs::compare, this::isSame);
    }

    static Findings of(JsonDocuments reader, JsonDocuments writer, Comparison comparison) {
        return new JsonCompatibility(reader.changedIn(writer), comparison)
                .pairs.compare(new JsonShapes(reader, comparison).root(), new JsonShapes(writer, comparison).root());
    }

    private boolean isSame(JsonNode one, JsonNode other) {
        return one.equals(other) && JsonDocuments.pointersIn(one).noneMatch(changedPointers::contains);
    }

    private Findings shapes(JsonShape reader, JsonShape writer) {
        Findings found = Findings.NONE;
        for (JsonNode demand : reader.parts().toList()) {
            if (writer.parts().noneMatch(promise -> isSame(demand, promise))) {
                found = found.and(follows(reader.maker().of(demand), writer));
            }
        }
        return found;
    }

    /** Checks that the writer implies one constraint of the reader. */
    private Findings follows(JsonShape demand, JsonShape writer) {
        if (writer.allowsNothing()) {
            return Findings.NONE;
        }
        List<JsonNode> choices = choicesThatMatter(demand, writer);
        if (choices.isEmpty()) {
            return demand.choices().isEmpty() ? keywords.compare(demand, writer) : readBySome(demand, writer);
        }
        List<JsonNode> others = new ArrayList<>(writer.parts().toList());
        others.remove(choices.getFirst());
        Findings found = Findings.NONE;
        for (JsonNode branch : choices.getFirst().get("anyOf")) {
            found = found.and(
                    pairs.compare(demand, writer.maker().of(Stream.concat(others.stream(), Stream.of(branch)))));
            // A branch that fails was compared with all of the reader's, which must not happen for each.
            if (!found.isCompatible()) {
                break;
            }
        }
        return found;
    }

    /** Each choice multiplies the cases. So of several, those about other properties than the demand's are left whole. */
    private static List<JsonNode> choicesThatMatter(JsonShape demand, JsonShape writer) {
        JsonNode demanded = demand.parts().findFirst().orElseThrow();
        if (writer.choices().size() <= 1 || demanded.has("additionalProperties")) {
            return writer.choices();
        }
        Set<String> names = demand.maker().mentionedIn(demanded);
        return writer.choices().stream()
                .filter(choice -> {
                    Set<String> own = writer.maker().mentionedIn(choice);
                    return names.isEmpty() || own.isEmpty() || !Collections.disjoint(names, own);
                })
                .toList();
    }

    /**
     * Checks that some branch of the reader's union accepts the writer. Branches that share its rarest discriminator
     * come first, which avoids searching a large union.
     */
    private Findings readBySome(JsonShape choice, JsonShape writer) {
        Union union = unions.computeIfAbsent(choice, JsonCompatibility::union);
        List<JsonShape> likely = writer.marks()
                .map(union.byMark::get)
                .filter(Objects::nonNull)
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
        Set<String> names = writer.names().collect(Collectors.toSet());
        String type = writer.typeName();
        Findings closest = Findings.NONE;
        for (List<JsonShape> branches : List.of(likely, union.branches)) {
            for (JsonShape branch : branches) {
                // If properties may come and go, an object without any of the writer's would read everything.
                if (comparison.isLenient() && !closest.isCompatible() && isStranger(branch, names)) {
                    continue;
                }
                Findings found = pairs.compare(branch, writer);
                if (found.isCompatible()) {
                    return found;
                }
                if (closest.isCompatible() && branch.typeName().equals(type)) {
                    closest = found;
                }
            }
        }
        return !closest.isCompatible()
                ? closest
                : Findings.refusal(
                        "has a branch" + (type.isEmpty() ? "" : " of type " + type) + " in " + comparison.writer()
                                + ", but not in " + comparison.reader(),
                        comparison.cure("keep that branch", "leave that branch out"));
    }

    private static boolean isStranger(JsonShape branch, Set<String> names) {
        return !names.isEmpty()
                && branch.names().findAny().isPresent()
                && branch.names().noneMatch(names::contains);
    }

    private static Union union(JsonShape choice) {
        Union union = new Union(
                choice.choices()
                        .getFirst()
                        .get("anyOf")
                        .valueStream()
                        .map(choice.maker()::of)
                        .toList(),
                new HashMap<>());
        for (JsonShape branch : union.branches) {
            branch.marks()
                    .forEach(mark -> union.byMark
                            .computeIfAbsent(mark, first -> new ArrayList<>())
                            .add(branch));
        }
        return union;
    }
}
