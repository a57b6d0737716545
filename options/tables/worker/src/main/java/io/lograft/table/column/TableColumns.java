package io.lograft.table.column;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * The columns of an Iceberg table, and the links that tie them to the fields of records. Immutable.
 *
 * <p>The table's property {@value #PROPERTY} stores the links by column id, and leaves out what is empty: {@code
 * {"14":{"name":"mail","aliases":["email"]},"16":{"in":15,"name":"details","json":true}}}. The link of a dropped column
 * stays, so that its field does not get a new column.
 */
public final class TableColumns {
    public static final String PROPERTY = "lograft.columns";

    /** In a path, this stands for the elements of a list or the values of a map. */
    public static final String ELEMENT = "[]";

    /** The name of the column for a value that has no fields. */
    public static final String VALUE = "value";

    /** The identity that tells such a column from that of a field with the same name. */
    private static final String WHOLE_VALUE = "(all of the value)";

    private static final Pattern VALUE_NAMES = Pattern.compile(VALUE + "(__\\w+)?");
    private static final Pattern SUFFIX = Pattern.compile("__(json|struct|list|map)(_\\d+)?$");

    /** How new columns are named. A link keeps the case of its field. */
    public enum Naming {
        AS_FIELDS,
        LOWER_CASE;

        public String ofColumn(String fieldName) {
            return this == LOWER_CASE ? fieldName.toLowerCase(Locale.ROOT) : fieldName;
        }
    }

    private final Schema schema;
    private final int lastId;
    private final Set<String> partitionNames;
    private final Naming naming;
    private final String stored;
    private final SortedMap<Integer, TableColumnLink> links;
    private final Map<Integer, List<TableColumnLink>> byParent = new HashMap<>();
    private final Set<List<String>> nestedPaths = new HashSet<>();
    private final Set<List<String>> jsonPaths = new HashSet<>();

    /**
     * Reads the stored links, and links the columns that have none by their names.
     *
     * @param lastId the highest column id that the table has ever had
     * @param partitionNames the names of the table's partition fields, which no new column may have
     * @param stored the property, or null
     */
    public TableColumns(Schema schema, int lastId, Set<String> partitionNames, Naming naming, String stored) {
        this.schema = schema;
        this.lastId = lastId;
        this.partitionNames = partitionNames;
        this.naming = naming;
        this.stored = stored;
        this.links = decode(stored);
        List<TableColumnLink> dropped = links.values().stream()
                .filter(link -> schema.findField(link.id()) == null)
                .toList();
        visitStruct(TableColumnLink.TOP, schema.asStruct(), List.of(), dropped);
        links.values().removeIf(link -> link.parentId() != TableColumnLink.TOP && isDropped(link.parentId()));
        links.values()
                .forEach(link -> byParent.computeIfAbsent(link.parentId(), first -> new ArrayList<>())
                        .add(link));
    }

    private boolean isDropped(int id) {
        return schema.findField(id) == null;
    }

    private void visitStruct(int id, Types.StructType type, List<String> path, List<TableColumnLink> dropped) {
        for (Types.NestedField column : type.fields()) {
            if (!links.containsKey(column.fieldId())) {
                // The owner gets a dropped column back by adding one with its name.
                TableColumnLink link = dropped.stream()
                        .filter(old -> old.parentId() == id
                                && naming.ofColumn(old.name()).equals(naming.ofColumn(column.name())))
                        .findFirst()
                        .orElseGet(() -> TableColumnLink.of(id, column));
                if (stored == null
                        && id == TableColumnLink.TOP
                        && VALUE_NAMES.matcher(column.name()).matches()) {
                    link = link.withAlias(TableColumnLink.INHERITED);
                }
                links.remove(link.id());
                links.put(column.fieldId(), link.withId(column.fieldId()));
            }
            TableColumnLink link = links.get(column.fieldId());
            visit(column, link, within(path, SUFFIX.matcher(link.name()).replaceFirst("")), dropped);
        }
    }

    private void visit(Types.NestedField part, TableColumnLink link, List<String> path, List<TableColumnLink> dropped) {
        Type type = part.type();
        if (type.isNestedType()) {
            nestedPaths.add(path);
            if (type.isStructType()) {
                visitStruct(part.fieldId(), type.asStructType(), path, dropped);
            } else {
                visit(type.asNestedType().fields().getLast(), link, within(path, ELEMENT), dropped);
            }
        } else if (link.isJson()) {
            jsonPaths.add(path);
        }
    }

    /** Returns the path of a field within the struct that has this path. */
    public static List<String> within(List<String> path, String name) {
        List<String> longer = new ArrayList<>(path);
        longer.add(TableColumnResolver.escaped(name));
        return longer;
    }

    /** Returns true if the field at this path has a column that is a struct, a list or a map. */
    public boolean hasNested(List<String> path) {
        return nestedPaths.contains(path);
    }

    /** Returns true if the field at this path has a column of JSON text. */
    public boolean hasJson(List<String> path) {
        return jsonPaths.contains(path);
    }

    /** Returns the type of a row's part that has a whole value in one column. */
    public static TableValueType.Struct wholeValue(TableValueType shape) {
        return new TableValueType.Struct(
                List.of(new TableValueType.Field(VALUE, shape, WHOLE_VALUE, Set.of(), "")), false, "");
    }

    /** Returns true if any value has had a column. */
    public boolean hasValues() {
        return linksIn(TableColumnLink.TOP).stream().anyMatch(IcebergMetadataColumns::isOfValue);
    }

    /** Returns the ids of the top-level columns that are no metadata columns. */
    public List<Integer> valueColumnIds() {
        return schema.columns().stream()
                .map(Types.NestedField::fieldId)
                .filter(id -> IcebergMetadataColumns.isOfValue(links.get(id)))
                .toList();
    }

    /** Returns true if values have had columns for their fields, and none has had a single column. */
    public boolean hasOnlyFields() {
        return hasValues() && topLinksWith(WHOLE_VALUE).findAny().isEmpty();
    }

    /** Returns true if the column {@value #VALUE} has whole values as bytes. */
    public boolean hasWholeBytes() {
        return topLinksWith(WHOLE_VALUE).anyMatch(link -> link.name().equals(VALUE) && isBinary(link));
    }

    /** Returns true if Lograft 0.5.0 has made a column {@value #VALUE} for bytes. */
    public boolean hasInheritedBytes() {
        return topLinksWith(TableColumnLink.INHERITED).anyMatch(this::isBinary);
    }

    /** Returns true if Lograft 0.5.0 has made a column {@value #VALUE} for JSON text. */
    public boolean hasInheritedJson() {
        return topLinksWith(TableColumnLink.INHERITED).anyMatch(TableColumnLink::isJson);
    }

    private Stream<TableColumnLink> topLinksWith(String alias) {
        return linksIn(TableColumnLink.TOP).stream()
                .filter(link -> link.aliases().contains(alias));
    }

    private boolean isBinary(TableColumnLink link) {
        return Types.BinaryType.get().equals(schema.findType(link.id()));
    }

    public Schema schema() {
        return schema;
    }

    public int lastId() {
        return lastId;
    }

    Naming naming() {
        return naming;
    }

    boolean isPartitionName(String name) {
        return partitionNames.contains(naming.ofColumn(name));
    }

    /** Returns the links of a struct's columns, also of the dropped ones, oldest first. */
    List<TableColumnLink> linksIn(int parentId) {
        return byParent.getOrDefault(parentId, List.of());
    }

    /** Returns the columns after a change, or this object if the table has stored exactly those. */
    TableColumns with(Types.StructType type, int newLastId, List<TableColumnLink> changed) {
        SortedMap<Integer, TableColumnLink> all = new TreeMap<>(links);
        changed.forEach(link -> all.put(link.id(), link));
        String text = encode(all);
        return type.equals(schema.asStruct()) && text.equals(stored)
                ? this
                : new TableColumns(
                        new Schema(type.fields(), schema.identifierFieldIds()),
                        newLastId,
                        partitionNames,
                        naming,
                        text);
    }

    /** Returns the columns without the link of a dropped column, so that its field gets a new one. */
    TableColumns withoutLink(int id) {
        SortedMap<Integer, TableColumnLink> others = new TreeMap<>(links);
        others.remove(id);
        return new TableColumns(schema, lastId, partitionNames, naming, encode(others));
    }

    TableColumnLink linkOf(int id) {
        return links.get(id);
    }

    /** Returns the columns with those of the values before the metadata columns, and otherwise in the same order. */
    public TableColumns withValuesFirst() {
        List<Types.NestedField> sorted = schema.columns().stream()
                .sorted(Comparator.comparing(column -> !IcebergMetadataColumns.isOfValue(links.get(column.fieldId()))))
                .toList();
        return with(Types.StructType.of(sorted), lastId, List.of());
    }

    /** Returns the value of the table's property {@value #PROPERTY}. */
    public String encodedLinks() {
        return encode(links);
    }

    private static String encode(SortedMap<Integer, TableColumnLink> links) {
        ObjectNode all = JsonTrees.newObject();
        links.forEach((id, link) -> {
            ObjectNode json = JsonTrees.newObject();
            if (link.parentId() != TableColumnLink.TOP) {
                json.put("in", link.parentId());
            }
            json.put("name", link.name());
            if (link.isJson()) {
                json.put("json", true);
            }
            if (!link.aliases().isEmpty()) {
                ArrayNode aliases = JsonTrees.newArray();
                link.aliases().forEach(aliases::add);
                json.set("aliases", aliases);
            }
            if (!link.unit().isEmpty()) {
                json.put("unit", link.unit());
            }
            all.set(id.toString(), json);
        });
        return JsonTrees.write(all);
    }

    private static SortedMap<Integer, TableColumnLink> decode(String text) {
        SortedMap<Integer, TableColumnLink> links = new TreeMap<>();
        try {
            JsonTrees.parseObject(text == null ? "{}" : text)
                    .forEachEntry((id, json) ->
                            links.put(Integer.valueOf(id), decode(Integer.parseInt(id), JsonTrees.object(json))));
        } catch (RuntimeException unreadable) {
            throw new UnusableTableException("the table's property " + PROPERTY + " cannot be read", unreadable);
        }
        return links;
    }

    private static TableColumnLink decode(int id, ObjectNode json) {
        return new TableColumnLink(
                        id,
                        json.has("in") ? JsonTrees.intOf(json.get("in")) : TableColumnLink.TOP,
                        JsonTrees.text(json.get("name")),
                        json.has("json"),
                        json.has("aliases")
                                ? JsonTrees.array(json.get("aliases"))
                                        .valueStream()
                                        .map(JsonTrees::text)
                                        .toList()
                                : List.of(),
                        json.has("unit") ? JsonTrees.text(json.get("unit")) : "")
                .withoutNumberedFields();
    }
}
