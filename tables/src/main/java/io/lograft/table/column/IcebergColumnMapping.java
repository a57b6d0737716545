package io.lograft.table.column;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Maps decoded record values of one type to the columns of an Iceberg table, for one version of the table's schema. It
 * also lists the schema changes that the table needs to hold such values.
 */
public final class IcebergColumnMapping {
    private final List<IcebergColumnChange> changes = new ArrayList<>();
    private final TableRowCellLimiter cells = new TableRowCellLimiter();
    private final UnaryOperator<Object> toRow;

    /** Counts the new fields. It also gives them ids, which the table replaces. */
    private int addedCount;

    public IcebergColumnMapping(Schema table, TableValueType.Struct shape) {
        toRow = struct(IcebergColumnChange.TOP, table.asStruct(), shape, IcebergMetadataColumns::isReserved);
    }

    /** Returns the schema changes that this type needs. After applying them, create a new mapping. */
    public List<IcebergColumnChange> changes() {
        return List.copyOf(changes);
    }

    /** How many fields the changes add, counting nested ones. */
    public int addedCount() {
        return addedCount;
    }

    /**
     * A row in which all other columns are null. The table's structs may be wider than the value's, so this can exceed
     * the {@link TableRowCellLimiter}.
     */
    public GenericRecord rowOf(Object[] values) {
        if (!changes.isEmpty()) {
            throw new IllegalStateException("the table still needs " + changes);
        }
        cells.beginRecord();
        return (GenericRecord) toRow.apply(values);
    }

    private record Slot(int index, int position, UnaryOperator<Object> conversion) {}

    private UnaryOperator<Object> struct(
            int id, Types.StructType type, TableValueType.Struct shape, Predicate<String> isReserved) {
        TableColumnNameResolver choice = new TableColumnNameResolver(type.fields(), isReserved);
        List<Slot> slots = new ArrayList<>();
        for (int index = 0; index < shape.fields().size(); index++) {
            TableValueType.Field field = shape.fields().get(index);
            String name = choice.nameOf(field);
            Types.NestedField column = type.field(name);
            if (column == null) {
                addedCount++;
                changes.add(new IcebergColumnChange.Add(
                        id, name, newType(field.shape()), TableColumnNameResolver.docFor(field)));
            } else {
                slots.add(new Slot(index, type.fields().indexOf(column), conversion(column, field.shape())));
            }
        }
        GenericRecord empty = GenericRecord.create(type);
        return value -> {
            Object[] values = (Object[]) value;
            cells.take(empty.size());
            GenericRecord row = empty.copy();
            for (Slot slot : slots) {
                row.set(slot.position(), converted(values[slot.index()], slot.conversion()));
            }
            return row;
        };
    }

    private UnaryOperator<Object> conversion(Types.NestedField column, TableValueType shape) {
        Type type = column.type();
        return switch (shape) {
            case TableValueType.Scalar scalar -> {
                if (!IcebergTypePromotion.includes(type.asPrimitiveType(), scalar.type())) {
                    changes.add(new IcebergColumnChange.Widen(column.fieldId(), scalar.type()));
                }
                yield IcebergTypePromotion.conversion(type, scalar.type());
            }
            case TableValueType.AsJson json -> UnaryOperator.identity();
            case TableValueType.Struct struct -> struct(column.fieldId(), type.asStructType(), struct, name -> false);
            case TableValueType.ListOf list ->
                ofList(conversion(type.asListType().fields().getFirst(), list.element()));
            case TableValueType.MapOf map ->
                ofMap(conversion(type.asMapType().fields().getLast(), map.value()));
        };
    }

    private static UnaryOperator<Object> ofList(UnaryOperator<Object> ofElement) {
        return value -> {
            List<Object> elements = new ArrayList<>(((List<?>) value).size());
            ((List<?>) value).forEach(element -> elements.add(converted(element, ofElement)));
            return elements;
        };
    }

    private static UnaryOperator<Object> ofMap(UnaryOperator<Object> ofValue) {
        return value -> {
            Map<Object, Object> entries = new LinkedHashMap<>();
            ((Map<?, ?>) value).forEach((key, inner) -> entries.put(key, converted(inner, ofValue)));
            return entries;
        };
    }

    private static Object converted(Object value, UnaryOperator<Object> conversion) {
        return value == null ? null : conversion.apply(value);
    }

    private Type newType(TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar -> scalar.type();
            case TableValueType.AsJson json -> TableValueType.STRING.type();
            case TableValueType.ListOf list -> Types.ListType.ofOptional(++addedCount, newType(list.element()));
            case TableValueType.MapOf map -> {
                int keyId = ++addedCount;
                yield Types.MapType.ofOptional(keyId, ++addedCount, map.key().type(), newType(map.value()));
            }
            case TableValueType.Struct struct -> {
                TableColumnNameResolver choice = new TableColumnNameResolver(List.of(), name -> false);
                List<Types.NestedField> fields = new ArrayList<>();
                for (TableValueType.Field field : struct.fields()) {
                    fields.add(Types.NestedField.optional(
                            ++addedCount,
                            choice.nameOf(field),
                            newType(field.shape()),
                            TableColumnNameResolver.docFor(field)));
                }
                yield Types.StructType.of(fields);
            }
        };
    }
}
