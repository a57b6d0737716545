package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.cli.table.TablePartitionField;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.UnusableTableException;
import io.lograft.table.column.UnusableTableOptionException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/**
 * The partitioning and the properties that a worker's options ask for. It changes a table that differs from them, and
 * leaves everything else to the table's owner.
 *
 * @param partitioning empty if the table's own partitioning stays
 */
public record IcebergTableLayout(Optional<List<TablePartitionField>> partitioning, Map<String, String> properties) {
    /** Returns the columns of a new table. */
    public static Schema firstSchema(IcebergTableKind kind) {
        return kind == IcebergTableKind.UPSERT ? IcebergMetadataColumns.UPSERT_SCHEMA : IcebergMetadataColumns.SCHEMA;
    }

    /** With upserts, the day of a row would be that of its last change, for which no query asks. */
    static PartitionSpec firstPartitioning(IcebergTableKind kind) {
        return kind == IcebergTableKind.UPSERT ? PartitionSpec.unpartitioned() : IcebergMetadataColumns.BY_DAY;
    }

    /** Commits only what differs. A table that its owner has created also gets the columns that every row has. */
    public void applyTo(IcebergTable lake) {
        Table table = lake.iceberg();
        Map<String, String> wanted = new HashMap<>(properties);
        Set<String> harmful = lake.host().harmfulProperties();
        for (String name : harmful) {
            if (wanted.containsKey(name)) {
                throw new UnusableTableOptionException("with the property " + name
                        + ", S3 Tables expires no snapshot of a table; set the age in that service instead");
            }
        }
        if (!table.properties().containsKey(IcebergTable.POSITION)) {
            IcebergTableKind kind = lake.position().kind();
            addMetadataColumns(table, firstSchema(kind));
            IcebergTable.defaultsOf(kind, lake.host())
                    .forEach((key, value) ->
                            wanted.putIfAbsent(key, table.properties().getOrDefault(key, value)));
        }
        // Tables of Lograft 0.5.0 lack it, and a catalog would keep every version of their metadata.
        if (!table.properties().containsKey(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED)) {
            wanted.putIfAbsent(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");
        }
        setProperties(table, wanted, harmful);
        applyPartitioningTo(lake);
    }

    private static void addMetadataColumns(Table table, Schema metadata) {
        requireOptional(table.schema(), table.schema().asStruct());
        UpdateSchema update = table.updateSchema();
        for (Types.NestedField needed : metadata.columns()) {
            Types.NestedField column = table.schema().findField(needed.name());
            if (column == null) {
                update.addColumn(needed.name(), needed.type(), needed.doc());
            } else if (needed.type().isPrimitiveType() && !column.type().equals(needed.type())) {
                throw new UnusableTableException(
                        "the table's column " + column.name() + " must have the type " + needed.type());
            }
        }
        if (!update.apply().sameSchema(table.schema())) {
            update.commit();
        }
    }

    /** Checks nested columns too, except the keys of maps, which Iceberg always requires. */
    private static void requireOptional(Schema schema, Type.NestedType type) {
        for (Types.NestedField column : type.isMapType() ? List.of(type.fields().getLast()) : type.fields()) {
            if (column.isRequired()) {
                throw new UnusableTableException("the table's column " + schema.findColumnName(column.fieldId())
                        + " is NOT NULL, but the rows of tombstones and errors have nulls; make it optional");
            }
            if (column.type().isNestedType()) {
                requireOptional(schema, column.type().asNestedType());
            }
        }
    }

    private static void setProperties(Table table, Map<String, String> wanted, Set<String> unwanted) {
        Map<String, String> present = new HashMap<>(table.properties());
        present.put(TableProperties.FORMAT_VERSION, Integer.toString(TableUtil.formatVersion(table)));
        if (!present.entrySet().containsAll(wanted.entrySet())
                || unwanted.stream().anyMatch(present::containsKey)) {
            UpdateProperties update = table.updateProperties();
            wanted.forEach(update::set);
            unwanted.forEach(update::remove);
            update.commit();
        }
    }

    /** Returns a column of the partitioning that the table lacks. A record may still bring it. */
    public Optional<String> missingColumn(IcebergTable lake) {
        return partitioningOf(lake).stream()
                .map(TablePartitionField::column)
                .filter(column -> lake.schema().findField(column) == null)
                .findFirst();
    }

    /** The option may name a field whose column is in lower case. */
    private List<TablePartitionField> partitioningOf(IcebergTable lake) {
        return partitioning.orElse(List.of()).stream()
                .map(field -> lake.schema().findField(field.column()) != null
                        ? field
                        : new TablePartitionField(
                                field.transform(), lake.host().naming().ofColumn(field.column())))
                .toList();
    }

    /** Does nothing while a column is missing. The files that exist keep their partitioning. */
    public void applyPartitioningTo(IcebergTable lake) {
        if (partitioning.isEmpty() || missingColumn(lake).isPresent()) {
            return;
        }
        Table table = lake.iceberg();
        UpdatePartitionSpec update = table.updateSpec();
        Set<TablePartitionField> lacking = new LinkedHashSet<>(partitioningOf(lake));
        boolean hasRemoved = false;
        for (PartitionField field : table.spec().fields()) {
            TablePartitionField present = new TablePartitionField(
                    field.transform().toString(), table.schema().findColumnName(field.sourceId()));
            if (!field.transform().isVoid() && !lacking.remove(present)) {
                update.removeField(field.name());
                hasRemoved = true;
            }
        }
        if (!hasRemoved && lacking.isEmpty()) {
            return;
        }
        try {
            for (TablePartitionField field : lacking) {
                update.addField(Expressions.transform(field.column(), Transforms.fromString(field.transform())));
            }
            var unused = update.apply();
        } catch (ValidationException | IllegalArgumentException impossible) {
            throw new UnusableTableOptionException("--partition-by does not fit the table", impossible);
        }
        update.commit();
    }
}
