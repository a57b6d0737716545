package io.lograft.table.upsert;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.lograft.table.column.TableValueType;
import io.lograft.table.decode.DecodedTableRow;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Reads a key that Kafka Connect's default converter for headers has written. That is a JSON object without a schema,
 * such as {@code {"id":7}}, so it gets the types of the record's own key.
 */
public final class HeaderKeyParser {
    private HeaderKeyParser() {}

    /** Returns empty unless the header has the key's fields, and those are numbers, texts or booleans. */
    public static Optional<RowKey> parse(byte[] header, TableValueType keyShape) throws InvalidRecordException {
        Optional<JsonObject> json = objectIn(header);
        if (json.isEmpty() || !(keyShape instanceof TableValueType.Struct struct)) {
            return Optional.empty();
        }
        Object[] values = new Object[struct.fields().size()];
        for (int index = 0; index < values.length; index++) {
            TableValueType.Field field = struct.fields().get(index);
            if (json.get().get(field.name()) instanceof JsonPrimitive primitive) {
                values[index] = valueOf(primitive, field.shape());
                if (values[index] == null) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(RowKey.of(new DecodedTableRow(struct, values)));
    }

    private static Optional<JsonObject> objectIn(byte[] header) {
        try {
            return JsonParser.parseString(new String(header, StandardCharsets.UTF_8)) instanceof JsonObject object
                    ? Optional.of(object)
                    : Optional.empty();
        } catch (JsonParseException notJson) {
            return Optional.empty();
        }
    }

    /** Returns null if the value does not have the type. */
    private static Object valueOf(JsonPrimitive json, TableValueType shape) {
        TableValueType plain = shape instanceof TableValueType.Declared declared ? declared.plain() : shape;
        if (json.isNumber() && (plain.equals(TableValueType.INT) || plain.equals(TableValueType.LONG))) {
            return json.getAsLong();
        }
        if (json.isBoolean() && plain.equals(TableValueType.BOOLEAN)) {
            return json.getAsBoolean();
        }
        return json.isString() && plain.equals(TableValueType.STRING) ? json.getAsString() : null;
    }
}
