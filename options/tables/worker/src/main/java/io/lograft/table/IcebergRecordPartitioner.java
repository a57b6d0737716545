package io.lograft.table;

import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;

/**
 * Groups the records of one commit by the partitions of an Iceberg table. An open file takes megabytes of memory, so
 * the partitions are then written one after the other. A decoded row is several times as large as its record. So if the
 * partitioning needs a column of the value, each record is decoded here, and again when it is written.
 */
final class IcebergRecordPartitioner {
    /** Each partition is a file at least, whose description stays in memory until the commit. */
    static final int PARTITIONS_MAX = 10_000;

    /** The columns that need no decoding, in the form that Iceberg's transforms take. */
    private static final Map<String, Function<Entry, Object>> OF_RECORD = Map.of(
            IcebergMetadataColumns.TIMESTAMP,
            record -> record.hasTimestamp() ? record.timestampMs() * 1_000 : null,
            IcebergMetadataColumns.PARTITION,
            Entry::partition,
            IcebergMetadataColumns.OFFSET,
            Entry::offset,
            IcebergMetadataColumns.KEY,
            record -> internal(record.key()));

    /** Decodes a record, and adds the columns that the table lacks for it. */
    interface RowSource {
        Record rowOf(Entry record) throws IOException;
    }

    record Groups(PartitionSpec spec, Map<PartitionKey, Deque<Entry>> byPartition) {}

    /** The records must be committed in smaller rounds. */
    static final class TooManyPartitions extends IOException {
        private static final long serialVersionUID = 1;

        TooManyPartitions() {
            super("the records of one commit belong to more than " + PARTITIONS_MAX + " partitions");
        }
    }

    /** A column of the partitioning: either taken from the record, or found in its row by the ids of nested fields. */
    private record Source(Optional<Function<Entry, Object>> ofRecord, List<Integer> path) {}

    private final PartitionSpec spec;
    private final List<Source> sources = new ArrayList<>();
    private final GenericRecord values;
    private final PartitionKey key;

    private IcebergRecordPartitioner(PartitionSpec spec) {
        this.spec = spec;
        Schema schema = spec.schema();
        Map<Integer, Integer> parents = TypeUtil.indexParents(schema.asStruct());
        List<Types.NestedField> columns = new ArrayList<>();
        for (int id :
                spec.fields().stream().map(PartitionField::sourceId).distinct().toList()) {
            List<Integer> path = new ArrayList<>();
            for (Integer step = id; step != null; step = parents.get(step)) {
                path.addFirst(step);
            }
            sources.add(new Source(Optional.ofNullable(OF_RECORD.get(schema.findColumnName(id))), path));
            columns.add(Types.NestedField.optional(id, "column" + id, schema.findType(id)));
        }
        values = GenericRecord.create(new Schema(columns));
        key = new PartitionKey(spec, new Schema(columns));
    }

    static Groups group(IcebergTable table, IcebergTableLayout layout, Deque<Entry> records, RowSource rows)
            throws IOException {
        // The first record with a column may complete the requested partitioning, or widen the type of a partition.
        Optional<Groups> groups;
        do {
            groups = new IcebergRecordPartitioner(table.spec()).tryGroup(table, layout, records, rows);
        } while (groups.isEmpty());
        return groups.get();
    }

    /** Returns empty if the table's partitioning has changed meanwhile. */
    @SuppressWarnings("ReferenceEquality") // A table's schema stays the same object until its next commit.
    private Optional<Groups> tryGroup(
            IcebergTable table, IcebergTableLayout layout, Deque<Entry> records, RowSource rows) throws IOException {
        boolean needsRows = layout.missingColumn(table).isPresent()
                || sources.stream().anyMatch(source -> source.ofRecord().isEmpty());
        Map<PartitionKey, Deque<Entry>> byPartition = new LinkedHashMap<>();
        for (Entry record : records) {
            Schema before = table.schema();
            Record row = needsRows ? rows.rowOf(record) : null;
            if (table.schema() != before) {
                layout.applyPartitioningTo(table);
                if (table.spec().specId() != spec.specId()
                        || spec.fields().stream().anyMatch(field -> hasOtherType(table, field.sourceId()))) {
                    return Optional.empty();
                }
            }
            partition(record, row);
            Deque<Entry> group = byPartition.get(key);
            if (group == null) {
                if (byPartition.size() == PARTITIONS_MAX) {
                    throw new TooManyPartitions();
                }
                group = new ArrayDeque<>(1);
                byPartition.put(key.copy(), group);
            }
            group.add(record);
        }
        return Optional.of(new Groups(spec, byPartition));
    }

    private boolean hasOtherType(IcebergTable table, int columnId) {
        return !spec.schema().findType(columnId).equals(table.schema().findType(columnId));
    }

    private void partition(Entry record, Record row) {
        for (int index = 0; index < sources.size(); index++) {
            Source source = sources.get(index);
            values.set(
                    index,
                    source.ofRecord().isPresent()
                            ? source.ofRecord().get().apply(record)
                            : internal(valueAt(row, source.path())));
        }
        key.partition(values);
    }

    private static Object valueAt(Record row, List<Integer> path) {
        Object value = row;
        for (int id : path) {
            value = value instanceof Record struct
                    ? struct.getField(struct.struct().field(id).name())
                    : null;
        }
        return value;
    }

    /** Converts the value of a row to the form that Iceberg's transforms take. */
    private static Object internal(Object value) {
        return switch (value) {
            case LocalDate date -> DateTimeUtil.daysFromDate(date);
            case LocalTime time -> DateTimeUtil.microsFromTime(time);
            case LocalDateTime time -> DateTimeUtil.microsFromTimestamp(time);
            case OffsetDateTime time -> DateTimeUtil.microsFromTimestamptz(time);
            case byte[] bytes -> ByteBuffer.wrap(bytes);
            case null, default -> value;
        };
    }
}
