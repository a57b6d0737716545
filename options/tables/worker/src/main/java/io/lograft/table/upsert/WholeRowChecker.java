package io.lograft.table.upsert;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.table.decode.DecodedTableRow;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses Debezium's records that may not have their whole row. The worker never supplies a value.
 *
 * <p>PostgreSQL leaves large, unchanged values out of an update, unless the table has {@code REPLICA IDENTITY FULL}.
 * Debezium has a placeholder for only some types, and sends null for the others. So the proof of a whole row is the
 * field {@code before}, which only that setting fills.
 */
public final class WholeRowChecker {
    private static final String SET_IDENTITY = "run ALTER TABLE … REPLICA IDENTITY FULL";
    private static final String THEN = ", skip the records so far, and take a snapshot";

    private WholeRowChecker() {}

    public static void checkChange(DebeziumEnvelope change) throws InvalidRecordException {
        if (change.updatesColumns() && !change.hasBefore()) {
            throw new InvalidRecordException(
                    "it is an update without the former row, so it may lack large values; " + SET_IDENTITY + THEN);
        }
        checkValues(change.after());
    }

    /**
     * Throws if a value is a row that was taken out of PostgreSQL's envelope. Stream processors pass the connector's header on to their own results, so
     * only the schema's name shows that it is still Debezium's row.
     */
    public static void checkUnwrapping(DecodedTableRow row, Optional<String> connector) throws InvalidRecordException {
        if (connector.filter(DebeziumEnvelope.POSTGRESQL::equals).isPresent()
                && (row.title().endsWith(".Value") || row.typeName().endsWith(".Value"))) {
            throw new InvalidRecordException("it is a row of PostgreSQL without Debezium's envelope, so it may lack"
                    + " large values; remove the transformation ExtractNewRecordState, " + SET_IDENTITY + THEN);
        }
    }

    /** Throws if the row has a placeholder. */
    public static void checkValues(DecodedTableRow row) throws InvalidRecordException {
        for (Map.Entry<String, Object> field :
                DebeziumEnvelope.fieldsOf(row.shape(), row.value()).entrySet()) {
            if (UnavailableValue.is(field.getValue())) {
                throw new InvalidRecordException("it has a placeholder instead of the value of '" + field.getKey()
                        + "'; have the source send whole rows (in PostgreSQL, " + SET_IDENTITY + ")" + THEN);
            }
        }
    }

    /** Throws if the value is an envelope without a schema, which would become one column of text. */
    public static void checkText(DecodedTableRow row) throws InvalidRecordException {
        if (row.value() instanceof String text && text.contains("\"ts_ms\"") && isEnvelope(text)) {
            throw new InvalidRecordException(
                    "it is Debezium's JSON without a schema; set key.converter.schemas.enable=true"
                            + " and value.converter.schemas.enable=true" + THEN);
        }
    }

    private static boolean isEnvelope(String text) {
        try {
            JsonNode json = JsonTrees.parse(text);
            return DebeziumEnvelope.FIELDS.stream().allMatch(json::has);
        } catch (IllegalArgumentException notJson) {
            return false;
        }
    }
}
