package io.lograft.table.upsert;

import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableValueType;
import io.lograft.table.decode.DecodedTableRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A change in a database, as Debezium describes it in a record's value.
 *
 * @param source says where the change was made
 * @param after the source table's row after the change; its value is null if there is none
 * @param timeUs when the connector captured the change. Before Debezium 2.6 it has only whole milliseconds
 */
public record DebeziumEnvelope(String operation, DecodedTableRow source, DecodedTableRow after, OptionalLong timeUs) {
    /** The header of the second of the two changes that an update of the primary key becomes. */
    public static final String FORMER_KEY_HEADER = "__debezium.oldkey";

    private static final List<String> FIELDS = List.of("before", "after", "source", "op", "ts_ms");

    /** Returns empty for any other value. */
    public static Optional<DebeziumEnvelope> of(DecodedTableRow row) {
        Object value = row.value() instanceof FlawedValue flawed ? flawed.kept() : row.value();
        if (!(row.shape() instanceof TableValueType.Struct struct && value instanceof Object[] values)) {
            return Optional.empty();
        }
        List<String> names =
                struct.fields().stream().map(TableValueType.Field::name).toList();
        if (!names.containsAll(FIELDS)) {
            return Optional.empty();
        }
        Function<String, Object> field = name -> names.contains(name) ? values[names.indexOf(name)] : null;
        OptionalLong timeUs = field.apply("ts_us") instanceof Long micros
                ? OptionalLong.of(micros)
                : field.apply("ts_ms") instanceof Long millis ? OptionalLong.of(millis * 1_000) : OptionalLong.empty();
        return Optional.of(new DebeziumEnvelope(
                String.valueOf(field.apply("op")),
                new DecodedTableRow(struct.fields().get(names.indexOf("source")).shape(), field.apply("source")),
                new DecodedTableRow(struct.fields().get(names.indexOf("after")).shape(), field.apply("after")),
                timeUs));
    }

    /** Returns the full name of the source table, from which Debezium makes the name of its topic. It may be empty. */
    public String table() {
        if (!(source.shape() instanceof TableValueType.Struct struct && source.value() instanceof Object[] values)) {
            return "";
        }
        Map<String, String> texts = new HashMap<>();
        for (int index = 0; index < values.length; index++) {
            if (values[index] instanceof String text) {
                texts.put(struct.fields().get(index).name(), text);
            }
        }
        // A database with schemas may get another name, while its topics keep theirs.
        return Stream.of("name", texts.containsKey("schema") ? "schema" : "db", "table")
                .filter(texts::containsKey)
                .map(texts::get)
                .collect(Collectors.joining("."));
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
