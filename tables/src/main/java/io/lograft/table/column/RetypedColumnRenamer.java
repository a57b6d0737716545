package io.lograft.table.column;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.iceberg.types.Types;

/**
 * Keeps the name of a database's column for its present values. After a change of its type, those are in a second column
 * such as {@code price__decimal}. That column becomes {@code price}, and the former one becomes {@code price__old}.
 */
final class RetypedColumnRenamer {
    private RetypedColumnRenamer() {}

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
                    .filter(present -> present.name().toLowerCase(Locale.ROOT).startsWith(prefix))
                    .findFirst()
                    .ifPresent(present -> passName(table, columns, former, present));
        }
        return table.with(Types.StructType.of(columns), table.lastId(), List.of());
    }

    private static void passName(
            TableColumns table, List<Types.NestedField> columns, Types.NestedField former, Types.NestedField present) {
        String name = former.name();
        // Iceberg cannot load a table whose partition field has the name of another column than its own.
        if (table.isPartitionName(name)) {
            throw new UnusableTableException("the source's column " + name + " has got another type, but the table is"
                    + " partitioned by it; write a new table with another --partition-by");
        }
        columns.set(
                columns.indexOf(present),
                Types.NestedField.from(present).withName(name).build());
        String free = IntStream.iterate(1, count -> count + 1)
                .mapToObj(count -> name + "__old" + (count == 1 ? "" : "_" + count))
                .filter(other ->
                        columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(other)))
                .findFirst()
                .orElseThrow();
        columns.set(
                columns.indexOf(former),
                Types.NestedField.from(former).withName(free).build());
    }
}
