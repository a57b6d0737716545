package io.lograft.table.column;

import static org.apache.iceberg.types.Types.NestedField.optional;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;

/** The metadata columns that every Iceberg table has, such as a record's partition, offset, timestamp and key. */
public final class IcebergMetadataColumns {
    /** Iceberg reserves {@code _partition} for a column of its own. */
    public static final String PARTITION = "_partition_id";

    public static final String OFFSET = "_offset";
    public static final String EPOCH = "_epoch";
    public static final String TIMESTAMP = "_timestamp";
    public static final String KEY = "_key";
    public static final String HEADERS = "_headers";
    public static final String TOMBSTONE = "_tombstone";
    public static final String SCHEMA_ID = "_schema_id";
    public static final String ERROR = "_error";
    public static final String RAW = "_raw";

    public static final Schema SCHEMA = new Schema(
            optional(1, PARTITION, Types.IntegerType.get(), "The record's partition"),
            optional(2, OFFSET, Types.LongType.get(), "The record's offset"),
            optional(3, EPOCH, Types.IntegerType.get(), "The epoch of the leader that appended the record"),
            optional(4, TIMESTAMP, Types.TimestampType.withZone(), "The record's timestamp"),
            optional(5, KEY, Types.BinaryType.get(), "The record's key"),
            optional(
                    6,
                    HEADERS,
                    Types.ListType.ofOptional(
                            11,
                            Types.StructType.of(
                                    optional(12, "key", Types.StringType.get()),
                                    optional(13, "value", Types.BinaryType.get()))),
                    "The record's headers"),
            optional(7, TOMBSTONE, Types.BooleanType.get(), "True if the record has no value"),
            optional(8, SCHEMA_ID, Types.StringType.get(), "The schema that the value names"),
            optional(9, ERROR, Types.StringType.get(), "Why the value could not be decoded"),
            optional(10, RAW, Types.BinaryType.get(), "The value, if it could not be decoded"));

    public static final PartitionSpec BY_DAY =
            PartitionSpec.builderFor(SCHEMA).day(TIMESTAMP).build();

    private static final Set<String> NAMES = Stream.concat(
                    SCHEMA.columns().stream().map(Types.NestedField::name),
                    Stream.of(BY_DAY.fields().getFirst().name()))
            .collect(Collectors.toUnmodifiableSet());

    private IcebergMetadataColumns() {}

    /** Returns true if this lower-case column name is reserved, so that no field of a record's value may use it. */
    static boolean isReserved(String name) {
        return NAMES.contains(name) || MetadataColumns.isMetadataColumn(name);
    }
}
