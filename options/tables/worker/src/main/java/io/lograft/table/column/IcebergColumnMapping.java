package io.lograft.table.column;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Maps decoded values of one type to the columns of an Iceberg table, and works out the columns that the table needs for
 * them. Columns are added and widened, so queries and old files stay valid. Owned by: the table's thread.
 */
public final class IcebergColumnMapping {
    private static final int FLAWS_MAX = 5;

    /** The type of a column, and the conversion of a value that is neither null nor flawed. */
    private record Column(Type type, UnaryOperator<Object> conversion) {}

    private record Slot(int index, UnaryOperator<Object> fromField, int position, UnaryOperator<Object> conversion) {}

    /** The names of the fields are by the ids of their columns, which include the dropped ones. */
    private record Fields(Types.StructType type, List<Slot> slots, Map<Integer, String> fieldNames) {
        void fill(GenericRecord row, Object[] values) {
            for (Slot slot : slots) {
                Object value = values[slot.index()];
                if (value != null) {
                    row.set(
                            slot.position(),
                            slot.conversion().apply(slot.fromField().apply(value)));
                }
            }
        }
    }

    private final TableColumns table;
    private final TableRowCellLimiter cells = new TableRowCellLimiter();
    private final List<TableColumnLink> links = new ArrayList<>();
    private final Fields top;
    private final TableColumns needed;
    private final List<Integer> columnIds;
    private int lastId;

    /** Those of the row that is being filled. */
    private List<String> flaws = List.of();

    public IcebergColumnMapping(TableColumns table, TableValueType.Struct shape) {
        this.table = table;
        lastId = table.lastId();
        top = fields(TableColumnLink.TOP, table.schema().asStruct(), shape, "");
        needed = table.with(top.type(), lastId, links);
        columnIds = List.copyOf(top.fieldNames().keySet());
    }

    /** Returns the ids of the top-level columns of the value's fields, in their order. Some may have been dropped. */
    public List<Integer> columnIds() {
        return columnIds;
    }

    /** Returns the table's columns after each field's present column has taken the name of the field's former one. */
    public TableColumns withNamesOfFields() {
        return FormerColumnRenamer.renamed(table, top.fieldNames());
    }

    /** Returns the table's columns after the field of one of the {@link #columnIds} has given that column up. */
    public TableColumns withoutLinkTo(int id) {
        return FormerColumnRenamer.unlinked(table, id, top.fieldNames().get(id));
    }

    /** Returns the columns that the table must have first. It is the given object if the table has them. */
    public TableColumns neededColumns() {
        return needed;
    }

    /**
     * Sets the value's columns in a row of the {@link #neededColumns}, and adds the reasons of its first flawed fields
     * to the list. The table's structs may be wider than the value's, so this can exceed the {@link
     * TableRowCellLimiter}.
     */
    public void fill(GenericRecord row, Object[] values, List<String> rowFlaws) {
        cells.beginRecord();
        flaws = rowFlaws;
        top.fill(row, values);
    }

    private Fields fields(int id, Types.StructType type, TableValueType.Struct shape, String prefix) {
        TableColumnResolver resolver = new TableColumnResolver(table, id, type);
        AvroUnionAdapter unions = new AvroUnionAdapter(table);
        List<AvroUnionAdapter.Adapted> adapted = new ArrayList<>();
        List<Integer> indexes = new ArrayList<>();
        Optional<TableValueType.Field> topLevel = id == TableColumnLink.TOP && shape.isUnion()
                ? AvroUnionAdapter.topLevelBranch(shape, resolver)
                : Optional.empty();
        for (int index = 0; index < shape.fields().size(); index++) {
            TableValueType.Field field = shape.fields().get(index);
            List<AvroUnionAdapter.Adapted> parts = topLevel.equals(Optional.of(field))
                    ? AvroUnionAdapter.fieldsOf(field)
                    : unions.adapt(field, resolver.columnsOf(field));
            for (AvroUnionAdapter.Adapted part : parts) {
                adapted.add(part);
                indexes.add(index);
            }
        }
        TableColumnLink[] found = resolver.resolve(
                adapted.stream().map(AvroUnionAdapter.Adapted::field).toList());
        List<Types.NestedField> columns = withDistinctNames(type, resolver);
        List<Integer> ids =
                type.fields().stream().map(Types.NestedField::fieldId).toList();
        List<Slot> slots = new ArrayList<>();
        Map<Integer, String> fieldNames = new LinkedHashMap<>();
        for (int at = 0; at < found.length; at++) {
            TableValueType.Field field = adapted.get(at).field();
            int position = found[at] == null ? columns.size() : ids.indexOf(found[at].id());
            if (position >= 0) {
                UnaryOperator<Object> conversion = found[at] == null
                        ? add(columns, id, resolver.newName(field), field, prefix)
                        : update(columns, position, found[at], field, prefix);
                slots.add(new Slot(indexes.get(at), adapted.get(at).fromValue(), position, conversion));
            }
            fieldNames.put(
                    found[at] == null ? columns.get(position).fieldId() : found[at].id(),
                    shape.fields().get(indexes.get(at)).name());
        }
        String recordName = topLevel.map(branch -> (TableValueType.Struct) branch.shape())
                .orElse(shape)
                .recordName();
        if (!recordName.isEmpty() && !slots.isEmpty() && !resolver.hasHadRecord(recordName)) {
            // The last link is that of the last slot.
            links.add(links.removeLast().withAlias(TableColumnLink.aliasOfRecord(recordName)));
        }
        return new Fields(Types.StructType.of(columns), slots, fieldNames);
    }

    /** No file can be written while two columns have one name in Parquet, so the newer one has no values yet. */
    private static List<Types.NestedField> withDistinctNames(Types.StructType type, TableColumnResolver resolver) {
        List<Types.NestedField> columns = new ArrayList<>(type.fields());
        Set<String> names = new HashSet<>();
        type.fields().stream()
                .sorted(Comparator.comparingInt(Types.NestedField::fieldId))
                .forEachOrdered(column -> {
                    if (!names.add(TableColumnResolver.nameInFiles(column.name()))) {
                        columns.set(
                                columns.indexOf(column),
                                Types.NestedField.from(column)
                                        .withName(resolver.otherName(column))
                                        .build());
                    }
                });
        return columns;
    }

    private UnaryOperator<Object> add(
            List<Types.NestedField> columns, int parentId, String name, TableValueType.Field field, String prefix) {
        int id = ++lastId;
        Column column = column(id, null, field.shape(), prefix + field.name());
        Types.NestedField added = Types.NestedField.optional(id, name, column.type(), TableColumnLink.docFor(field));
        columns.add(Types.NestedField.from(added)
                .withName(table.naming().ofColumn(name))
                .build());
        link(TableColumnLink.of(parentId, added), field, column.type());
        return guarded(column, prefix + field.name());
    }

    private UnaryOperator<Object> update(
            List<Types.NestedField> columns,
            int position,
            TableColumnLink link,
            TableValueType.Field field,
            String prefix) {
        Types.NestedField old = columns.get(position);
        Column column = column(old.fieldId(), old.type(), field.shape(), prefix + field.name());
        columns.set(position, Types.NestedField.from(old).ofType(column.type()).build());
        link(link, field, column.type());
        return guarded(column, prefix + field.name());
    }

    private void link(TableColumnLink link, TableValueType.Field field, Type type) {
        Type innermost = type;
        while (innermost.isListType() || innermost.isMapType()) {
            innermost = innermost.asNestedType().fields().getLast().type();
        }
        String unit = TableValueType.innermost(field.shape()) instanceof TableValueType.Declared declared
                        && !TableColumnResolver.holds(innermost, declared.type())
                ? declared.unit()
                : link.unit();
        TableColumnLink linked = link.withAlias(TableColumnResolver.escaped(field.name()))
                .withAlias(field.identity())
                .withUnit(unit);
        // Records with a former name may come later, from another partition or from an older producer.
        for (String former : new TreeSet<>(field.aliases())) {
            linked = linked.withAlias(TableColumnResolver.escaped(former));
        }
        links.add(linked);
    }

    /** Maps a type to the column with this id. The column's present type is null if it is new. */
    private Column column(int id, Type old, TableValueType shape, String path) {
        return switch (shape) {
            case TableValueType.Scalar scalar -> {
                Type type = old != null && IcebergTypePromotion.includes(old.asPrimitiveType(), scalar.type())
                        ? old
                        : scalar.type();
                Column column = new Column(type, IcebergTypePromotion.conversion(type, scalar.type()));
                yield type.typeId() == Type.TypeID.STRING ? withValidText(column, path) : column;
            }
            case TableValueType.Declared declared -> {
                boolean isPlain = old != null && !TableColumnResolver.holds(old, declared.type());
                Column inner = column(id, old, isPlain ? declared.plain() : declared.type(), path);
                UnaryOperator<Object> first = isPlain ? declared.toPlain() : declared.toType();
                UnaryOperator<Object> second = guarded(inner, path);
                yield new Column(inner.type(), value -> second.apply(first.apply(value)));
            }
            case TableValueType.AsJson json ->
                new Column(TableValueType.STRING.type(), text -> UnpairedSurrogates.escaped((String) text, "\\u"));
            case TableValueType.Struct struct ->
                struct(fields(id, old == null ? Types.StructType.of() : old.asStructType(), struct, path + "."));
            case TableValueType.ListOf list -> list(old == null ? null : old.asListType(), list, path);
            case TableValueType.MapOf map -> map(old == null ? null : old.asMapType(), map, path);
        };
    }

    private Column withValidText(Column column, String path) {
        UnaryOperator<Object> conversion = guarded(column, path);
        return new Column(column.type(), value -> conversion.apply(UnpairedSurrogates.checked(value)));
    }

    private Column struct(Fields fields) {
        GenericRecord empty = GenericRecord.create(fields.type());
        return new Column(fields.type(), value -> {
            cells.take(empty.size());
            GenericRecord row = empty.copy();
            fields.fill(row, (Object[]) value);
            return row;
        });
    }

    private Column list(Types.ListType old, TableValueType.ListOf shape, String path) {
        int id = old == null ? ++lastId : old.elementId();
        Column element = column(id, old == null ? null : old.elementType(), shape.element(), path);
        UnaryOperator<Object> ofElement = guarded(element, path);
        Type type = old == null || old.isElementOptional()
                ? Types.ListType.ofOptional(id, element.type())
                : Types.ListType.ofRequired(id, element.type());
        return new Column(type, value -> {
            List<Object> elements = new ArrayList<>(((List<?>) value).size());
            ((List<?>) value).forEach(each -> elements.add(ofElement.apply(each)));
            return elements;
        });
    }

    private Column map(Types.MapType old, TableValueType.MapOf shape, String path) {
        int keyId = old == null ? ++lastId : old.keyId();
        int id = old == null ? ++lastId : old.valueId();
        Column inner = column(id, old == null ? null : old.valueType(), shape.value(), path);
        UnaryOperator<Object> ofValue = guarded(inner, path);
        Type type = old == null || old.isValueOptional()
                ? Types.MapType.ofOptional(keyId, id, shape.key().type(), inner.type())
                : Types.MapType.ofRequired(keyId, id, shape.key().type(), inner.type());
        return new Column(type, value -> {
            Map<Object, Object> entries = new LinkedHashMap<>();
            ((Map<?, ?>) value).forEach((key, each) -> entries.put(key, ofValue.apply(each)));
            return entries;
        });
    }

    /** Returns the column's conversion for any value, also a null or flawed one. */
    private UnaryOperator<Object> guarded(Column column, String path) {
        UnaryOperator<Object> conversion = column.conversion();
        return value -> {
            Object kept = value;
            while (kept instanceof FlawedValue flawed) {
                if (flaws.size() < FLAWS_MAX) {
                    flaws.add(flawed.reason() + ", in field '" + path + "'");
                }
                kept = flawed.kept();
            }
            return kept == null ? null : conversion.apply(kept);
        };
    }
}
