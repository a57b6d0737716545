package io.lograft.table.column;

import static org.apache.iceberg.types.Types.NestedField.optional;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.TypeUtil;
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

    /** In a table with upserts, the bytes that identify the row. */
    public static final String ROW_KEY = "_row_key";

    /** In a table with upserts, the time by which the records of different partitions are ordered. */
    public static final String CHANGE_TIME = "_change_time_us";

    /** A table gets this column with its first decoded key. */
    public static final String KEY_VALUE = "_key_value";

    /** A table gets this column with its first Protobuf value. */
    private static final String MESSAGE_TYPE = "_message_type";

    private static final String OF_RECORD = " of the record)";

    /** The type of a row's part that has only the name of the value's Protobuf message. */
    public static final TableValueType.Struct MESSAGE =
            own(MESSAGE_TYPE, TableValueType.STRING, "(message" + OF_RECORD);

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

    /** The identities in the comments keep the fields of values out of these columns. */
    public static final Schema UPSERT_SCHEMA = TypeUtil.join(
            SCHEMA,
            new Schema(
                    optional(14, ROW_KEY, Types.BinaryType.get(), "What identifies the row (identity" + OF_RECORD),
                    optional(15, CHANGE_TIME, Types.LongType.get(), "Microseconds since 1970 (time" + OF_RECORD)));

    public static final PartitionSpec BY_DAY =
            PartitionSpec.builderFor(SCHEMA).day(TIMESTAMP).build();

    private static final Set<String> NAMES = Stream.concat(
                    SCHEMA.columns().stream().map(Types.NestedField::name),
                    Stream.of(BY_DAY.fields().getFirst().name()))
            .collect(Collectors.toUnmodifiableSet());

    private IcebergMetadataColumns() {}

    /** Returns the type of a row's part that has only the decoded key. */
    public static TableValueType.Struct keyValue(TableValueType key) {
        return own(KEY_VALUE, key, "(key" + OF_RECORD);
    }

    private static TableValueType.Struct own(String name, TableValueType shape, String identity) {
        return new TableValueType.Struct(
                List.of(new TableValueType.Field(name, shape, identity, Set.of(), "")), false, "");
    }

    /** Returns true if the field is a metadata column that only some tables have. */
    static boolean isOwn(TableValueType.Field field) {
        return field.identity().endsWith(OF_RECORD);
    }

    /** Keeps top-level metadata columns and the fields of values apart, even if they have the same name. */
    static boolean mayFill(TableValueType.Field field, TableColumnLink link) {
        return isOwn(field) ? link.aliases().contains(field.identity()) : isOfValue(link);
    }

    /** Returns true if a top-level column is no metadata column. */
    static boolean isOfValue(TableColumnLink link) {
        return !isInEveryTable(link.name()) && link.aliases().stream().noneMatch(alias -> alias.endsWith(OF_RECORD));
    }

    /** Returns true if no new column of a record's value may have this name. */
    static boolean isReserved(String name) {
        return isInEveryTable(name) || name.equalsIgnoreCase(KEY_VALUE) || name.equalsIgnoreCase(MESSAGE_TYPE);
    }

    private static boolean isInEveryTable(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return NAMES.contains(lower) || MetadataColumns.isMetadataColumn(lower);
    }
}
