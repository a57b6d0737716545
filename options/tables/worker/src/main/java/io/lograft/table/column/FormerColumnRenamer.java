package io.lograft.table.column;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Types;

/**
 * Keeps the name of a database's column for its present values. After a change of its type, those are in a second column
 * such as {@code price__decimal}. That column becomes {@code price}, and the former one becomes {@code price__old}.
 * A column that the database drops and adds again makes room in the same way.
 */
final class FormerColumnRenamer {
    private static final String OLD = "__old";

    private FormerColumnRenamer() {}

    /**
     * Returns the renamed columns.
     *
     * @param fieldNames the fields of the source's present row, by the ids of their columns
     */
    static TableColumns renamed(TableColumns table, Map<Integer, String> fieldNames) {
        List<Types.NestedField> columns = new ArrayList<>(table.schema().columns());
        for (TableColumnLink link : table.linksIn(TableColumnLink.TOP)) {
            Types.NestedField former = table.schema().findField(link.id());
            if (former == null || fieldNames.containsKey(link.id()) || !IcebergMetadataColumns.isOfValue(link)) {
                continue;
            }
            // A column that the table's owner has renamed keeps its name.
            String prefix = former.name().toLowerCase(Locale.ROOT) + "__";
            fieldNames.entrySet().stream()
                    .filter(field ->
                            TableColumnResolver.escaped(field.getValue()).equalsIgnoreCase(former.name()))
                    .map(field -> table.schema().findField(field.getKey()))
                    .filter(Objects::nonNull)
                    .filter(present -> present.name().toLowerCase(Locale.ROOT).startsWith(prefix))
                    .findFirst()
                    .ifPresent(present -> passName(table, columns, former, present));
        }
        return table.with(Types.StructType.of(columns), table.lastId(), List.of());
    }

    /** Returns the columns after a change by which the field no longer finds this column, which may be a dropped one. */
    static TableColumns unlinked(TableColumns table, int id, String fieldName) {
        Types.NestedField former = table.schema().findField(id);
        if (former == null) {
            return table.withoutLink(id);
        }
        List<Types.NestedField> columns = new ArrayList<>(table.schema().columns());
        boolean hasOldName = former.name()
                .toLowerCase(Locale.ROOT)
                .startsWith(TableColumnResolver.escaped(fieldName).toLowerCase(Locale.ROOT) + OLD);
        String name = hasOldName ? former.name() : renameAsOld(table, columns, former);
        TableColumnLink link = table.linkOf(id);
        return table.with(
                Types.StructType.of(columns),
                table.lastId(),
                List.of(new TableColumnLink(id, link.parentId(), name, link.isJson(), List.of(), link.unit())));
    }

    private static void passName(
            TableColumns table, List<Types.NestedField> columns, Types.NestedField former, Types.NestedField present) {
        columns.set(
                columns.indexOf(present),
                Types.NestedField.from(present).withName(former.name()).build());
        var unused = renameAsOld(table, columns, former);
    }

    /** Returns the column's new name. */
    private static String renameAsOld(TableColumns table, List<Types.NestedField> columns, Types.NestedField former) {
        String name = former.name();
        // Iceberg cannot load a table whose partition field has the name of another column than its own.
        if (table.isPartitionName(name)) {
            throw new UnusableTableException(
                    "the source's column " + name + " was retyped or added again, but the table is"
                            + " partitioned by it; write a new table with another --partition-by");
        }
        String free = IntStream.iterate(1, count -> count + 1)
                .mapToObj(count -> name + OLD + (count == 1 ? "" : "_" + count))
                .filter(other ->
                        columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(other)))
                .findFirst()
                .orElseThrow();
        columns.set(
                columns.indexOf(former),
                Types.NestedField.from(former).withName(free).build());
        return free;
    }
}
