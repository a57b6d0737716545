package io.lograft.broker.schema.format.avro;

import io.lograft.broker.schema.format.SchemaComparisonCache;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.ValueMeaning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * Checks whether one Avro schema can read the records of another, by Avro's schema resolution rules.
 *
 * <p>A test ensures that the results match Avro's {@code SchemaCompatibility}. That class is not used because it names
 * fields by number, ignores logical types, and can need memory that doubles with each level of a schema.
 */
final class AvroCompatibility {
    /** The other types that each type reads. */
    private static final Map<Schema.Type, Set<Schema.Type>> PROMOTIONS = Map.of(
            Schema.Type.LONG, Set.of(Schema.Type.INT),
            Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
            Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
            Schema.Type.BYTES, Set.of(Schema.Type.STRING),
            Schema.Type.STRING, Set.of(Schema.Type.BYTES));

    private final SchemaComparisonContext comparison;
    private final SchemaComparisonCache<Schema> pairs;
    private final IdentityHashMap<Schema, Map<String, List<Schema>>> branchesByName = new IdentityHashMap<>();

    private AvroCompatibility(SchemaComparisonContext comparison) {
        this.comparison = comparison;
        this.pairs = new SchemaComparisonCache<>(comparison, this::types);
    }

    static SchemaCompatibilityIssues of(Schema reader, Schema writer, SchemaComparisonContext comparison) {
        return new AvroCompatibility(comparison).pairs.compare(reader, writer);
    }

    private SchemaCompatibilityIssues types(Schema reader, Schema writer) {
        if (writer.isUnion()) {
            return writer.getTypes().stream()
                    .map(branch -> pairs.compare(reader, branch))
                    .reduce(SchemaCompatibilityIssues.NONE, SchemaCompatibilityIssues::and);
        }
        if (reader.isUnion()) {
            return someBranch(reader, writer);
        }
        if (reader.getType() != writer.getType()) {
            return isPromotion(reader, writer)
                    ? logicalTypes(reader, writer)
                    : SchemaCompatibilityIssues.refusal(
                            "is " + comparison.contrast(reader.getName(), writer.getName()),
                            "keep the type, or add a field with another name and a default");
        }
        return switch (reader.getType()) {
            case ARRAY ->
                pairs.compare(reader.getElementType(), writer.getElementType()).within("[]");
            case MAP ->
                pairs.compare(reader.getValueType(), writer.getValueType()).within("[]");
            case RECORD -> names(reader, writer).and(fields(reader, writer));
            case ENUM -> names(reader, writer).and(symbols(reader, writer));
            case FIXED -> names(reader, writer).and(sizes(reader, writer)).and(logicalTypes(reader, writer));
            default -> logicalTypes(reader, writer);
        };
    }

    private static boolean isPromotion(Schema reader, Schema writer) {
        return PROMOTIONS.getOrDefault(reader.getType(), Set.of()).contains(writer.getType());
    }

    private SchemaCompatibilityIssues someBranch(Schema union, Schema writer) {
        SchemaCompatibilityIssues closest = SchemaCompatibilityIssues.refusal(
                "may be " + writer.getName() + " in " + comparison.writer() + ", but not in " + comparison.reader(),
                comparison.fixFor("add that type to the union", "leave that type out"));
        List<Schema> candidates = candidates(union, writer);
        // Avro takes the branch of the same type, or else the first promotion, even if another one would fit better.
        Optional<Schema> taken = candidates.stream()
                .filter(branch -> !isNamed(branch) && branch.getType() == writer.getType())
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(branch -> isPromotion(branch, writer))
                        .findFirst());
        if (taken.isPresent()) {
            return pairs.compare(taken.get(), writer);
        }
        for (Schema branch : candidates) {
            SchemaCompatibilityIssues found = pairs.compare(branch, writer);
            if (found.isCompatible()) {
                return found;
            }
            if (branch.getName().equals(writer.getName())) {
                closest = found;
            }
        }
        return closest;
    }

    /** Only a branch with its name or alias can read a named type, so a large union is not searched. */
    private List<Schema> candidates(Schema union, Schema writer) {
        Map<String, List<Schema>> byName = branchesByName.computeIfAbsent(union, AvroCompatibility::byName);
        return (isNamed(writer) ? Stream.of("." + writer.getFullName(), writer.getName()) : Stream.of(""))
                .flatMap(name -> byName.getOrDefault(name, List.of()).stream())
                .toList();
    }

    /** A full name begins with a dot here, and unnamed types have the empty name. */
    private static Map<String, List<Schema>> byName(Schema union) {
        Map<String, List<Schema>> byName = new HashMap<>();
        for (Schema branch : union.getTypes()) {
            Stream<String> names = isNamed(branch)
                    ? Stream.concat(
                            Stream.of(branch.getName(), "." + branch.getFullName()),
                            branch.getAliases().stream().map(alias -> "." + alias))
                    : Stream.of("");
            names.forEach(name ->
                    byName.computeIfAbsent(name, first -> new ArrayList<>()).add(branch));
        }
        return byName;
    }

    private static boolean isNamed(Schema type) {
        return switch (type.getType()) {
            case RECORD, ENUM, FIXED -> true;
            default -> false;
        };
    }

    private SchemaCompatibilityIssues names(Schema reader, Schema writer) {
        return reader.getName().equals(writer.getName()) || reader.getAliases().contains(writer.getFullName())
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "has the type name " + comparison.contrast(reader.getFullName(), writer.getFullName()),
                        comparison.fixFor(
                                "keep the name, or add \"aliases\": [\"" + writer.getFullName() + "\"]",
                                "keep the name"));
    }

    private SchemaCompatibilityIssues fields(Schema reader, Schema writer) {
        SchemaCompatibilityIssues found = SchemaCompatibilityIssues.NONE;
        for (Schema.Field field : reader.getFields()) {
            found = found.and(field(field, writer).within(field.name()));
        }
        return found;
    }

    private SchemaCompatibilityIssues field(Schema.Field field, Schema writer) {
        comparison.step();
        List<Schema.Field> written = Stream.concat(Stream.of(field.name()), field.aliases().stream())
                .map(writer::getField)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (written.size() > 1) {
            return SchemaCompatibilityIssues.refusal(
                    "matches several fields of " + comparison.writer() + " by its aliases", "keep only one of them");
        }
        if (written.size() == 1) {
            return pairs.compare(field.schema(), written.getFirst().schema());
        }
        return field.hasDefaultValue()
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "has no default in " + comparison.reader() + ", and is missing from " + comparison.writer(),
                        comparison.fixFor("give it a default", "keep the field, or first give it a default"));
    }

    private SchemaCompatibilityIssues symbols(Schema reader, Schema writer) {
        List<String> lost = writer.getEnumSymbols().stream()
                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                .toList();
        return lost.isEmpty() || (reader.getEnumDefault() != null && reader.hasEnumSymbol(reader.getEnumDefault()))
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "has the symbols " + lost + " in " + comparison.writer() + ", but not in "
                                + comparison.reader(),
                        comparison.fixFor("keep them, or give the enum a default", "first give the enum a default"));
    }

    private SchemaCompatibilityIssues sizes(Schema reader, Schema writer) {
        return reader.getFixedSize() == writer.getFixedSize()
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "has the size " + comparison.contrast(reader.getFixedSize(), writer.getFixedSize()),
                        "keep the size");
    }

    private SchemaCompatibilityIssues logicalTypes(Schema reader, Schema writer) {
        return ValueMeaning.compare(meaningOf(reader, writer), meaningOf(writer, reader), comparison);
    }

    /** Avro reads bytes as a string and the reverse, but the bytes of a decimal are no text. */
    private static Optional<ValueMeaning> meaningOf(Schema schema, Schema other) {
        return schema.getType() == Schema.Type.STRING
                        && meaningOf(other).filter(ValueMeaning::isDecimal).isPresent()
                ? Optional.of(new ValueMeaning("a string"))
                : meaningOf(schema);
    }

    private static Optional<ValueMeaning> meaningOf(Schema schema) {
        Object scale = Objects.requireNonNullElse(schema.getObjectProp("scale"), 0);
        Object connectScale = schema.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
                        && parameters.containsKey("scale")
                ? parameters.get("scale")
                : scale;
        return Optional.ofNullable(schema.getProp("logicalType"))
                .map(name -> ValueMeaning.ofLogicalType(name, scale))
                .or(() -> Optional.ofNullable(schema.getProp("connect.name"))
                        .flatMap(name -> ValueMeaning.ofConnectType(name, connectScale)));
    }
}
