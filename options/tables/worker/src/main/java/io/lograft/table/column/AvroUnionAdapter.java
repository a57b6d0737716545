package io.lograft.table.column;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Keeps the values of an Avro field in their Iceberg column when the field becomes a union of several types, or stops
 * being one. In the first case each other branch gets a column beside the old one.
 */
final class AvroUnionAdapter {
    private static final String BRANCH = "(type ";

    /** This is more than a record can have fields. */
    private static final long FIT_WEIGHT = 1 << 20;

    /**
     * A field in the form that the table has for it.
     *
     * @param fromValue converts the value of the schema's field, which is not null
     */
    record Adapted(TableValueType.Field field, UnaryOperator<Object> fromValue) {}

    private final TableColumns table;

    AvroUnionAdapter(TableColumns table) {
        this.table = table;
    }

    /** Returns true for a branch that has a column beside those of the union's other branches. */
    static boolean isBranch(TableValueType.Field field) {
        return field.identity().startsWith(BRANCH);
    }

    /** Adapts a field to the columns that it has had. */
    List<Adapted> adapt(TableValueType.Field field, List<Types.NestedField> columns) {
        if (!columns.isEmpty() && fit(field.shape(), columns) == 0) {
            if (TableValueType.innermost(field.shape()) instanceof TableValueType.Struct union && union.isUnion()) {
                List<Adapted> branches = IntStream.range(0, union.fields().size())
                        .mapToObj(index -> branch(field, union.fields().get(index), index))
                        .sorted(Comparator.comparingLong(
                                branch -> -fit(branch.field().shape(), columns)))
                        .toList();
                if (fit(branches.getFirst().field().shape(), columns) > 0) {
                    return branches;
                }
            } else if (!field.branchName().isEmpty()) {
                Adapted union = asUnion(field);
                if (fit(union.field().shape(), columns) > 0) {
                    return List.of(union);
                }
            }
        }
        return List.of(new Adapted(field, UnaryOperator.identity()));
    }

    /**
     * Returns the branch of a whole value's union whose fields are top-level columns, because the table had that record
     * before the union. Returns empty if there is none.
     */
    static Optional<TableValueType.Field> topLevelBranch(TableValueType.Struct union, TableColumnResolver top) {
        ToLongFunction<TableValueType.Field> fit =
                branch -> branch.shape() instanceof TableValueType.Struct record ? fitOfRecord(record, top) : 0;
        return union.fields().stream()
                .filter(branch -> top.columnsOf(branch).isEmpty() && fit.applyAsLong(branch) > 0)
                .max(Comparator.comparingLong(fit));
    }

    /** Returns the fields of a branch that is a record. */
    static List<Adapted> fieldsOf(TableValueType.Field branch) {
        List<TableValueType.Field> fields = ((TableValueType.Struct) branch.shape()).fields();
        return IntStream.range(0, fields.size())
                .mapToObj(index -> new Adapted(fields.get(index), record -> ((Object[]) record)[index]))
                .toList();
    }

    /** The record's name counts most, then its fields that have columns, and then how few have none. */
    private static long fitOfRecord(TableValueType.Struct struct, TableColumnResolver resolver) {
        long withColumns = struct.fields().stream()
                .filter(field -> !resolver.columnsOf(field).isEmpty())
                .count();
        long without = struct.fields().size() - withColumns;
        long byName = resolver.hasHadRecord(struct.recordName()) ? 1 : 0;
        return withColumns == 0 ? 0 : (byName * FIT_WEIGHT + withColumns) * FIT_WEIGHT - without;
    }

    private static Adapted branch(TableValueType.Field field, TableValueType.Field branch, int index) {
        return new Adapted(
                new TableValueType.Field(
                        field.name(),
                        withInnermost(field.shape(), branch.shape()),
                        BRANCH + branch.name() + " of " + field.name() + ")",
                        field.aliases(),
                        branch.name()),
                value -> convertInnermost(field.shape(), value, union -> ((Object[]) union)[index]));
    }

    private static Adapted asUnion(TableValueType.Field field) {
        TableValueType union = new TableValueType.Struct(
                List.of(TableValueType.Field.of(field.branchName(), TableValueType.innermost(field.shape()))),
                true,
                "");
        return new Adapted(
                new TableValueType.Field(field.name(), withInnermost(field.shape(), union), "", field.aliases(), ""),
                value -> convertInnermost(field.shape(), value, branch -> new Object[] {branch}));
    }

    /** Returns how well the best of the columns fits the type. It is 0 if none was made for such values. */
    private long fit(TableValueType shape, List<Types.NestedField> columns) {
        return columns.stream()
                .filter(column -> TableColumnResolver.holds(column.type(), shape))
                .mapToLong(column -> fit(shape, column))
                .max()
                .orElse(0);
    }

    private long fit(TableValueType shape, Types.NestedField column) {
        Type type = column.type();
        return switch (shape) {
            case TableValueType.ListOf list ->
                fit(list.element(), type.asListType().fields().getLast());
            case TableValueType.MapOf map ->
                fit(map.value(), type.asMapType().fields().getLast());
            case TableValueType.Struct struct ->
                fitOfRecord(struct, new TableColumnResolver(table, column.fieldId(), type.asStructType()));
            case TableValueType.Scalar scalar -> scalar.type().equals(type) ? 2 : 1;
            default -> 1;
        };
    }

    private static TableValueType withInnermost(TableValueType shape, TableValueType innermost) {
        return switch (shape) {
            case TableValueType.ListOf list -> new TableValueType.ListOf(withInnermost(list.element(), innermost));
            case TableValueType.MapOf map -> new TableValueType.MapOf(map.key(), withInnermost(map.value(), innermost));
            default -> innermost;
        };
    }

    private static Object convertInnermost(TableValueType shape, Object value, UnaryOperator<Object> conversion) {
        if (value == null) {
            return null;
        }
        return switch (shape) {
            case TableValueType.ListOf list -> {
                List<Object> elements = new ArrayList<>();
                ((List<?>) value).forEach(each -> elements.add(convertInnermost(list.element(), each, conversion)));
                yield elements;
            }
            case TableValueType.MapOf map -> {
                Map<Object, Object> entries = new LinkedHashMap<>();
                ((Map<?, ?>) value)
                        .forEach((key, each) -> entries.put(key, convertInnermost(map.value(), each, conversion)));
                yield entries;
            }
            default -> conversion.apply(value);
        };
    }
}
