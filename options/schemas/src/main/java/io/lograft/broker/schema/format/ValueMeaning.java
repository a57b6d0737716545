package io.lograft.broker.schema.format;

import java.util.Optional;

/**
 * What a schema declares that a plain number or bytes stand for, such as milliseconds or a decimal of some scale. A value
 * does not carry it, so a reader with another meaning gets wrong values without an error.
 */
public record ValueMeaning(String text) {
    private static final String DECIMAL = "a decimal of scale ";
    private static final String DEBEZIUM_TIME = "io.debezium.time.";

    /** Returns the meaning of one of Avro's logical types. The scale counts only for a decimal. */
    public static ValueMeaning ofLogicalType(String name, Object scale) {
        return new ValueMeaning(name.equals("decimal") ? DECIMAL + scale : name);
    }

    /** Returns the meaning of a type that Kafka Connect or Debezium names, or empty for any other name. */
    public static Optional<ValueMeaning> ofConnectType(String name, Object scale) {
        String logicalType = switch (name) {
            case "org.apache.kafka.connect.data.Decimal" -> "decimal";
            case "org.apache.kafka.connect.data.Date", DEBEZIUM_TIME + "Date" -> "date";
            case "org.apache.kafka.connect.data.Time", DEBEZIUM_TIME + "Time" -> "time-millis";
            case "org.apache.kafka.connect.data.Timestamp", DEBEZIUM_TIME + "Timestamp" -> "timestamp-millis";
            case DEBEZIUM_TIME + "MicroTime" -> "time-micros";
            case DEBEZIUM_TIME + "MicroTimestamp" -> "timestamp-micros";
            case DEBEZIUM_TIME + "NanoTimestamp" -> "timestamp-nanos";
            case DEBEZIUM_TIME + "NanoTime",
                    DEBEZIUM_TIME + "MicroDuration",
                    DEBEZIUM_TIME + "NanoDuration",
                    DEBEZIUM_TIME + "Year" -> name;
            default -> "";
        };
        return logicalType.isEmpty() ? Optional.empty() : Optional.of(ofLogicalType(logicalType, scale));
    }

    public boolean isDecimal() {
        return text.startsWith(DECIMAL) || text.equals("big-decimal");
    }

    /** Refuses two different meanings. A schema may begin or cease to declare one, which changes no value. */
    public static SchemaCompatibilityIssues compare(
            Optional<ValueMeaning> read, Optional<ValueMeaning> written, SchemaComparisonContext comparison) {
        return read.isEmpty() || written.isEmpty() || read.equals(written)
                ? SchemaCompatibilityIssues.NONE
                : SchemaCompatibilityIssues.refusal(
                        "is " + comparison.contrast(read.get().text, written.get().text)
                                + ", so its values would be misread",
                        "keep it as it was, and add a field with another name");
    }
}
