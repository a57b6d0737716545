package io.lograft.table.upsert;

import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableValueType;
import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.DatabaseCopyState;
import io.lograft.table.decode.DecodedTableRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A change in a database, as Debezium describes it in a record's value.
 *
 * @param source the fields that say where the change was made, without those that are null
 * @param hasBefore true if the change has the row as it was before
 * @param after the source table's row after the change; its value is null if there is none
 * @param timeUs when the connector captured the change. Before Debezium 2.6 it has only whole milliseconds
 */
public record DebeziumEnvelope(
        String operation, Map<String, Object> source, boolean hasBefore, DecodedTableRow after, OptionalLong timeUs) {
    /** The header of the second of the two changes that an update of the primary key becomes. */
    public static final String FORMER_KEY_HEADER = "__debezium.oldkey";

    /** The header that names the kind of database. Transformations keep it. */
    public static final String CONNECTOR_HEADER = "__debezium.context.connectorName";

    static final String POSTGRESQL = "postgresql";
    static final List<String> FIELDS = List.of("before", "after", "source", "op", "ts_ms");

    /**
     * MongoDB's connector looks a document up after its update, and finds none if it has been deleted meanwhile. The
     * deletion then follows, and removes the row with this error.
     */
    private static final FlawedValue NO_DOCUMENT = FlawedValue.lost(
            "the update has no document; unless its deletion follows, choose a capture.mode that sends whole documents");

    /** Returns empty for any other value. */
    public static Optional<DebeziumEnvelope> of(DecodedTableRow row) {
        if (!(row.shape() instanceof TableValueType.Struct struct)) {
            return Optional.empty();
        }
        List<String> names =
                struct.fields().stream().map(TableValueType.Field::name).toList();
        if (!names.containsAll(FIELDS) || row.value() == null) {
            return Optional.empty();
        }
        Map<String, Object> fields = fieldsOf(struct, row.value());
        String operation = String.valueOf(fields.get("op"));
        TableValueType rowShape = struct.fields().get(names.indexOf("after")).shape();
        boolean mayLackDocument = operation.equals("u") && !(rowShape instanceof TableValueType.Struct);
        return Optional.of(new DebeziumEnvelope(
                operation,
                fieldsOf(struct.fields().get(names.indexOf("source")).shape(), fields.get("source")),
                fields.containsKey("before"),
                new DecodedTableRow(
                        rowShape, fields.getOrDefault("after", mayLackDocument ? NO_DOCUMENT : null), null, ""),
                timeIn(fields)));
    }

    /** Returns the fields of a struct that are not null, by their names. Any other value has none. */
    static Map<String, Object> fieldsOf(TableValueType shape, Object value) {
        Map<String, Object> fields = new HashMap<>();
        if (shape instanceof TableValueType.Struct struct
                && (value instanceof FlawedValue flawed ? flawed.kept() : value) instanceof Object[] values) {
            for (int index = 0; index < values.length; index++) {
                if (values[index] != null) {
                    fields.put(struct.fields().get(index).name(), values[index]);
                }
            }
        }
        return fields;
    }

    private static OptionalLong timeIn(Map<String, Object> fields) {
        if (fields.get("ts_us") instanceof Long micros) {
            return OptionalLong.of(micros);
        }
        return fields.get("ts_ms") instanceof Long millis ? OptionalLong.of(millis * 1_000) : OptionalLong.empty();
    }

    /** Returns the full name of the source table, from which Debezium makes the name of its topic. It may be empty. */
    public String table() {
        // A database with schemas may get another name, while its topics keep theirs.
        return Stream.of("name", source.containsKey("schema") ? "schema" : "db", "table")
                .map(source::get)
                .filter(String.class::isInstance)
                .map(String::valueOf)
                .collect(Collectors.joining("."));
    }

    DatabaseCopyState.Phase phase() {
        if (!operation.equals("r")) {
            return DatabaseCopyState.Phase.STREAM;
        }
        return switch (String.valueOf(source.get("snapshot"))) {
            case "incremental" -> DatabaseCopyState.Phase.STREAM;
            case "first", "first_in_data_collection" -> DatabaseCopyState.Phase.SNAPSHOT_START;
            case "last", "last_in_data_collection" -> DatabaseCopyState.Phase.SNAPSHOT_END;
            default -> DatabaseCopyState.Phase.SNAPSHOT;
        };
    }

    /** Returns when the database made this insert, by its own clock. Any other change has {@link ChangeOrder#NO_TIME}. */
    public long insertedUs() {
        return operation.equals("c") ? timeIn(source).orElse(ChangeOrder.NO_TIME) : ChangeOrder.NO_TIME;
    }

    boolean isOfPostgresql() {
        return POSTGRESQL.equals(source.get("connector"));
    }

    boolean hasNull() {
        return after.value() instanceof Object[] values && Stream.of(values).anyMatch(Objects::isNull);
    }

    /** Returns true if this is the update of a row with columns, and not that of a document. */
    boolean updatesColumns() {
        return operation.equals("u") && after.shape() instanceof TableValueType.Struct;
    }

    public RowChange.Kind kind() throws InvalidRecordException {
        return switch (operation) {
            case "c", "r", "u" -> {
                if (after.value() == null) {
                    throw new InvalidRecordException("Debezium's change has no row in its field 'after'");
                }
                yield RowChange.Kind.UPSERT;
            }
            case "d" -> RowChange.Kind.DELETE;
            case "t" -> RowChange.Kind.TRUNCATE;
            default -> throw new InvalidRecordException("Debezium's change is no insert, update, delete or truncate");
        };
    }
}
