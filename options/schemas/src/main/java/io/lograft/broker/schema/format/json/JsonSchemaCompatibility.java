package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.SchemaComparisonCache;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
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
 * implied by the writer's constraints. This class splits the unions of both, until {@link JsonSchemaKeywordComparer}
 * can compare plain schemas.
 */
final class JsonSchemaCompatibility {
    /** The branches of a choice, also by their {@link JsonSchemaConstraints#discriminators}. */
    private record Union(
            List<JsonSchemaConstraints> branches, Map<Integer, List<JsonSchemaConstraints>> byDiscriminator) {}

    private final Set<String> changedPointers;
    private final SchemaComparisonContext comparison;
    private final SchemaComparisonCache<JsonSchemaConstraints> pairs;
    private final JsonSchemaKeywordComparer keywords;
    private final IdentityHashMap<JsonSchemaConstraints, Union> unions = new IdentityHashMap<>();

    private JsonSchemaCompatibility(Set<String> changedPointers, SchemaComparisonContext comparison) {
        this.changedPointers = changedPointers;
        this.comparison = comparison;
        this.pairs = new SchemaComparisonCache<>(comparison, this::shapes);
        this.keywords = new JsonSchemaKeywordComparer(comparison, pairs::compare, this::isSame);
    }

    static SchemaCompatibilityIssues of(
            BundledJsonSchema reader, BundledJsonSchema writer, SchemaComparisonContext comparison) {
        return new JsonSchemaCompatibility(reader.changedIn(writer), comparison)
                .pairs.compare(
                        new JsonSchemaConstraintsFactory(reader, comparison).root(),
                        new JsonSchemaConstraintsFactory(writer, comparison).root());
    }

    private boolean isSame(JsonNode one, JsonNode other) {
        return one.equals(other) && BundledJsonSchema.pointersIn(one).noneMatch(changedPointers::contains);
    }

    private SchemaCompatibilityIssues shapes(JsonSchemaConstraints reader, JsonSchemaConstraints writer) {
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        for (JsonNode demand : reader.parts().toList()) {
            if (writer.parts().noneMatch(promise -> isSame(demand, promise))) {
                found = found.and(follows(reader.factory().of(demand), writer));
            }
        }
        return found;
    }

    /** Checks that the writer implies one constraint of the reader. */
    private SchemaCompatibilityIssues follows(JsonSchemaConstraints demand, JsonSchemaConstraints writer) {
        if (writer.allowsNothing()) {
            return SchemaCompatibilityIssues.NONE;
        }
        List<JsonNode> choices = choicesThatMatter(demand, writer);
        if (choices.isEmpty()) {
            return demand.choices().isEmpty() ? keywords.compare(demand, writer) : readBySome(demand, writer);
        }
        List<JsonNode> others = new ArrayList<>(writer.parts().toList());
        others.remove(choices.getFirst());
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        for (JsonNode branch : choices.getFirst().get("anyOf")) {
            found = found.and(
                    pairs.compare(demand, writer.factory().of(Stream.concat(others.stream(), Stream.of(branch)))));
            // A branch that fails was compared with all of the reader's, which must not happen for each.
            if (!found.isCompatible()) {
                break;
            }
        }
        return found;
    }

    /** Each choice multiplies the cases. So of several, those about other properties than the demand's are left whole. */
    private static List<JsonNode> choicesThatMatter(JsonSchemaConstraints demand, JsonSchemaConstraints writer) {
        JsonNode demanded = demand.parts().findFirst().orElseThrow();
        if (writer.choices().size() <= 1 || demanded.has("additionalProperties")) {
            return writer.choices();
        }
        Set<String> names = demand.factory().mentionedIn(demanded);
        return writer.choices().stream()
                .filter(choice -> {
                    Set<String> own = writer.factory().mentionedIn(choice);
                    return names.isEmpty() || own.isEmpty() || !Collections.disjoint(names, own);
                })
                .toList();
    }

    /**
     * Checks that some branch of the reader's union accepts the writer. Branches that share its rarest discriminator
     * come first, which avoids searching a large union.
     */
    private SchemaCompatibilityIssues readBySome(JsonSchemaConstraints choice, JsonSchemaConstraints writer) {
        Union union = unions.computeIfAbsent(choice, JsonSchemaCompatibility::union);
        List<JsonSchemaConstraints> likely = writer.discriminators()
                .map(union.byDiscriminator::get)
                .filter(Objects::nonNull)
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of());
        Set<String> names = writer.names().collect(Collectors.toSet());
        String type = writer.typeName();
        SchemaCompatibilityIssues closest = SchemaCompatibilityIssues.NONE;
        for (List<JsonSchemaConstraints> branches : List.of(likely, union.branches)) {
            for (JsonSchemaConstraints branch : branches) {
                // If properties may come and go, an object without any of the writer's would read everything.
                if (comparison.isLenient() && !closest.isCompatible() && sharesNoProperty(branch, names)) {
                    continue;
                }
                SchemaCompatibilityIssues found = pairs.compare(branch, writer);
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
                : SchemaCompatibilityIssues.refusal(
                        "has a branch" + (type.isEmpty() ? "" : " of type " + type) + " in " + comparison.writer()
                                + ", but not in " + comparison.reader(),
                        comparison.fixFor("keep that branch", "leave that branch out"));
    }

    private static boolean sharesNoProperty(JsonSchemaConstraints branch, Set<String> names) {
        return !names.isEmpty()
                && branch.names().findAny().isPresent()
                && branch.names().noneMatch(names::contains);
    }

    private static Union union(JsonSchemaConstraints choice) {
        Union union = new Union(
                choice.choices()
                        .getFirst()
                        .get("anyOf")
                        .valueStream()
                        .map(choice.factory()::of)
                        .toList(),
                new HashMap<>());
        for (JsonSchemaConstraints branch : union.branches) {
            branch.discriminators()
                    .forEach(mark -> union.byDiscriminator
                            .computeIfAbsent(mark, first -> new ArrayList<>())
                            .add(branch));
        }
        return union;
    }
}
