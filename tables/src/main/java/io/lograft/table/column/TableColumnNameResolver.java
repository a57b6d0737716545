package io.lograft.table.column;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Chooses the Iceberg column name for each field of one struct in a record schema.
 *
 * <p>A field such as {@code amount} takes the first of the names {@code amount}, {@code amount__double},
 * {@code amount__double_2} and so on that is free, or whose column can hold the field's type. A column's comment
 * records the Protobuf field for which the column was created, and whether it holds JSON text. So the table alone
 * determines the choice, and every process that writes the table chooses the same names.
 */
final class TableColumnNameResolver {
    private static final String JSON_DOC = "JSON text";

    private final Map<String, NestedField> byName = new HashMap<>();
    private final List<NestedField> columns;
    private final Predicate<String> isReserved;

    /** In lower case, because most engines ignore the case of names. */
    private final Set<String> taken = new HashSet<>();

    private final Set<String> chosen = new HashSet<>();

    TableColumnNameResolver(List<NestedField> columns, Predicate<String> isReserved) {
        this.columns = columns;
        this.isReserved = isReserved;
        for (NestedField column : columns) {
            byName.put(column.name(), column);
            taken.add(column.name().toLowerCase(Locale.ROOT));
        }
    }

    /** The name of the field's column, which may not exist yet. */
    String nameOf(TableValueType.Field field) {
        String name = byNumber(field).orElseGet(() -> byName(field));
        chosen.add(name);
        taken.add(name.toLowerCase(Locale.ROOT));
        return name;
    }

    private Optional<String> byNumber(TableValueType.Field field) {
        return field.message().isEmpty()
                ? Optional.empty()
                : columns.stream()
                        .filter(column -> docOf(column).contains(numberText(field)) && holds(column, field))
                        .map(NestedField::name)
                        .findFirst();
    }

    private String byName(TableValueType.Field field) {
        // A dot separates the names of nested columns. This is Iceberg's own escape for it.
        String plain = field.name().isEmpty() ? "_" : field.name().replace(".", "_x2E");
        for (int attempt = 0; ; attempt++) {
            String name =
                    attempt == 0 ? plain : plain + "__" + label(field.shape()) + (attempt == 1 ? "" : "_" + attempt);
            String lower = name.toLowerCase(Locale.ROOT);
            NestedField column = byName.get(name);
            boolean isUsable =
                    column == null ? !taken.contains(lower) : holds(column, field) && !isOfSibling(column, field);
            if (isUsable && !isReserved.test(lower)) {
                return name;
            }
        }
    }

    /** After a rename, a new field of the message may have got the old name. */
    private static boolean isOfSibling(NestedField column, TableValueType.Field field) {
        return !field.message().isEmpty()
                && docOf(column).contains(" of " + field.message() + ")")
                && !docOf(column).contains(numberText(field));
    }

    private boolean holds(NestedField column, TableValueType.Field field) {
        return !chosen.contains(column.name())
                && docOf(column).contains(JSON_DOC) == isJson(field.shape())
                && holds(column.type(), field.shape());
    }

    /** Also true if the type can be widened. A struct can gain any field. */
    private static boolean holds(Type type, TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar ->
                type.isPrimitiveType()
                        && (IcebergTypePromotion.includes(type.asPrimitiveType(), scalar.type())
                                || IcebergTypePromotion.includes(scalar.type(), type.asPrimitiveType()));
            case TableValueType.AsJson json -> type.equals(TableValueType.STRING.type());
            case TableValueType.Struct struct -> type.isStructType();
            case TableValueType.ListOf list ->
                type.isListType() && holds(type.asListType().elementType(), list.element());
            case TableValueType.MapOf map ->
                type.isMapType()
                        && type.asMapType().keyType().equals(map.key().type())
                        && holds(type.asMapType().valueType(), map.value());
        };
    }

    private static boolean isJson(TableValueType shape) {
        return switch (shape) {
            case TableValueType.ListOf list -> isJson(list.element());
            case TableValueType.MapOf map -> isJson(map.value());
            default -> shape instanceof TableValueType.AsJson;
        };
    }

    private static String label(TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar -> scalar.type().toString().replaceFirst("\\(.*", "");
            case TableValueType.AsJson json -> "json";
            case TableValueType.Struct struct -> "struct";
            case TableValueType.ListOf list -> "list";
            case TableValueType.MapOf map -> "map";
        };
    }

    /** The comment of a new column, or null. */
    static String docFor(TableValueType.Field field) {
        String doc =
                (isJson(field.shape()) ? JSON_DOC + " " : "") + (field.message().isEmpty() ? "" : numberText(field));
        return doc.isEmpty() ? null : doc.strip();
    }

    private static String numberText(TableValueType.Field field) {
        return "(field " + field.number() + " of " + field.message() + ")";
    }

    private static String docOf(NestedField column) {
        return Objects.requireNonNullElse(column.doc(), "");
    }
}
