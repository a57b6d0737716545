package io.lograft.table.column;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * Finds the Iceberg column of each field of one struct in a record schema, and names the new columns.
 *
 * <p>A field takes a column that its links lead to, and that can hold its type. If there is none, a field such as {@code
 * amount} gets the first free one of the names {@code amount}, {@code amount__double}, {@code amount__double_2} and so
 * on. The table alone determines the choice, so every process that writes it chooses the same.
 */
final class TableColumnResolver {
    private static final Pattern COUNTER = Pattern.compile("_\\d+$");

    /** The ways in which a field can match a column, the most certain first. */
    private enum Match {
        IDENTITY,
        FIRST_NAME,
        NAME_WITH_TYPE,
        ALIAS,
        PRESENT_NAME
    }

    private record Key(Match match, String text) {}

    private final TableColumns table;
    private final Types.StructType struct;
    private final boolean isTop;
    private final Map<Key, List<TableColumnLink>> index = new HashMap<>();

    /** As Parquet escapes them, and in lower case, because most engines ignore the case of names. */
    private final Set<String> taken = new HashSet<>();

    TableColumnResolver(TableColumns table, int id, Types.StructType struct) {
        this.table = table;
        this.struct = struct;
        this.isTop = id == TableColumnLink.TOP;
        for (TableColumnLink link : table.linksIn(id)) {
            add(Match.FIRST_NAME, link.name(), link);
            add(Match.NAME_WITH_TYPE, COUNTER.matcher(link.name()).replaceFirst(""), link);
            add(Match.ALIAS, link.name(), link);
            for (String alias : link.aliases()) {
                add(Match.IDENTITY, alias, link);
                add(Match.ALIAS, alias, link);
            }
            if (!isDropped(link)) {
                add(Match.PRESENT_NAME, struct.field(link.id()).name(), link);
            }
        }
        struct.fields().forEach(column -> taken.add(comparable(column.name())));
    }

    private void add(Match match, String text, TableColumnLink link) {
        index.computeIfAbsent(new Key(match, text), first -> new ArrayList<>()).add(link);
    }

    /** Returns the link of each field's column, which may have been dropped. It is null if the field needs a new one. */
    TableColumnLink[] resolve(List<TableValueType.Field> fields) {
        TableColumnLink[] found = new TableColumnLink[fields.size()];
        Set<Integer> chosen = new HashSet<>();
        for (Match match : Match.values()) {
            for (int at = 0; at < found.length; at++) {
                TableValueType.Field field = fields.get(at);
                if (found[at] == null) {
                    found[at] = first(
                            candidates(field, match),
                            link -> !isDropped(link) && holds(link, field) && chosen.add(link.id()));
                }
            }
        }
        for (int at = 0; at < found.length; at++) {
            if (found[at] == null) {
                found[at] = first(candidates(fields.get(at)), this::isDropped);
            }
        }
        return found;
    }

    private List<TableColumnLink> linksOf(Match match, String text) {
        return index.getOrDefault(new Key(match, text), List.of());
    }

    private static TableColumnLink first(List<TableColumnLink> links, Predicate<TableColumnLink> isTaken) {
        for (TableColumnLink link : links) {
            if (isTaken.test(link)) {
                return link;
            }
        }
        return null;
    }

    /** Returns true if the Avro record of this name has filled the struct. */
    boolean hasHadRecord(String recordName) {
        return index.containsKey(new Key(Match.IDENTITY, TableColumnLink.aliasOfRecord(recordName)));
    }

    /** Returns the columns that the field has had, whatever their types are. */
    List<Types.NestedField> columnsOf(TableValueType.Field field) {
        return candidates(field).stream()
                .filter(link -> !isDropped(link))
                .map(link -> struct.field(link.id()))
                .toList();
    }

    private List<TableColumnLink> candidates(TableValueType.Field field) {
        return Stream.of(Match.values())
                .flatMap(match -> candidates(field, match).stream())
                .toList();
    }

    private List<TableColumnLink> candidates(TableValueType.Field field, Match match) {
        String name = escaped(field.name());
        Stream<String> texts = switch (match) {
            case IDENTITY -> Stream.of(field.identity());
            case FIRST_NAME -> Stream.of(name);
            case PRESENT_NAME -> Stream.of(name, table.naming().ofColumn(name)).distinct();
            case NAME_WITH_TYPE ->
                field.shape() instanceof TableValueType.Declared declared
                        ? Stream.of(name + "__" + label(declared), name + "__" + label(declared.plain()))
                        : Stream.of(name + "__" + label(field.shape()));
            case ALIAS ->
                Stream.concat(Stream.of(name), field.aliases().stream().sorted().map(TableColumnResolver::escaped));
        };
        return texts.flatMap(text -> linksOf(match, text).stream())
                .filter(link -> !link.isOfSibling(field) && (!isTop || IcebergMetadataColumns.mayFill(field, link)))
                .toList();
    }

    private boolean isDropped(TableColumnLink link) {
        return struct.field(link.id()) == null;
    }

    private boolean holds(TableColumnLink link, TableValueType.Field field) {
        TableValueType innermost = TableValueType.innermost(field.shape());
        boolean hasOtherUnit = innermost instanceof TableValueType.Declared declared
                && !link.unit().isEmpty()
                && !link.unit().equals(declared.unit());
        return link.isJson() == (innermost instanceof TableValueType.AsJson)
                && !hasOtherUnit
                && holds(struct.field(link.id()).type(), field.shape());
    }

    /** Also true if the type can be widened. A struct can gain any field. */
    static boolean holds(Type type, TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar ->
                type.isPrimitiveType()
                        && (IcebergTypePromotion.includes(type.asPrimitiveType(), scalar.type())
                                || IcebergTypePromotion.includes(scalar.type(), type.asPrimitiveType()));
            case TableValueType.Declared declared -> holds(type, declared.type()) || holds(type, declared.plain());
            case TableValueType.AsJson json -> type.equals(TableValueType.STRING.type());
            case TableValueType.Struct fields -> type.isStructType();
            case TableValueType.ListOf list ->
                type.isListType() && holds(type.asListType().elementType(), list.element());
            case TableValueType.MapOf map ->
                type.isMapType()
                        && type.asMapType().keyType().equals(map.key().type())
                        && holds(type.asMapType().valueType(), map.value());
        };
    }

    /** Chooses the name of a field's new column. */
    String newName(TableValueType.Field field) {
        String label = AvroUnionAdapter.isBranch(field) ? escaped(field.branchName()) : label(field.shape());
        return newName(escaped(field.name()), label, IcebergMetadataColumns.isOwn(field));
    }

    /** Chooses another name for a column that Parquet cannot tell from an earlier one. */
    String otherName(Types.NestedField column) {
        return newName(column.name(), column.type().typeId().name().toLowerCase(Locale.ROOT), false);
    }

    private String newName(String plain, String label, boolean isOwn) {
        for (int attempt = 0; ; attempt++) {
            String name = attempt == 0 ? plain : plain + "__" + label + (attempt == 1 ? "" : "_" + attempt);
            boolean isReserved =
                    isTop && (table.isPartitionName(name) || (!isOwn && IcebergMetadataColumns.isReserved(name)));
            if (!isReserved && taken.add(comparable(name))) {
                return name;
            }
        }
    }

    /** A dot separates the names of nested columns. This is Iceberg's own escape for it. */
    static String escaped(String fieldName) {
        return fieldName.isEmpty() ? "_" : UnpairedSurrogates.escaped(fieldName.replace(".", "_x2E"), "_x");
    }

    /** Returns the name in Parquet files, where {@code 1st} becomes {@code _1st}. */
    static String nameInFiles(String name) {
        return AvroSchemaUtil.makeCompatibleName(name);
    }

    private static String comparable(String name) {
        return nameInFiles(name.toLowerCase(Locale.ROOT)).toLowerCase(Locale.ROOT);
    }

    private static String label(TableValueType shape) {
        return switch (shape) {
            case TableValueType.Scalar scalar -> {
                String type = scalar.type().toString();
                yield type.contains("(") ? type.substring(0, type.indexOf('(')) : type;
            }
            case TableValueType.Declared declared -> label(declared.type());
            case TableValueType.AsJson json -> "json";
            case TableValueType.Struct struct -> "struct";
            case TableValueType.ListOf list -> "list";
            case TableValueType.MapOf map -> "map";
        };
    }
}
