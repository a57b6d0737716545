package io.lograft.table.upsert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Recognizes Debezium's placeholder for a large value that an update has not changed. PostgreSQL leaves those out of its
 * log. The placeholder has the type of its column.
 */
final class UnavailableValue {
    private static final String TEXT = "__debezium_unavailable_value";
    private static final byte[] BYTES = TEXT.getBytes(UTF_8);

    /** For text and JSON, for bytes in each of the connector's encodings, for an hstore as JSON, and for a UUID. */
    private static final Set<String> TEXTS = Set.copyOf(List.of(
            TEXT,
            Base64.getEncoder().encodeToString(BYTES),
            Base64.getUrlEncoder().encodeToString(BYTES),
            HexFormat.of().formatHex(BYTES),
            "{\"" + TEXT + "\":\"" + TEXT + "\"}",
            UUID.nameUUIDFromBytes(BYTES).toString()));

    private static final int TEXT_CHARS_MAX = 100;

    private UnavailableValue() {}

    /** The value is a decoded field, before its conversion to the type of its column. */
    static boolean is(Object value) {
        return switch (value) {
            case String text -> text.length() <= TEXT_CHARS_MAX && TEXTS.contains(text);
            case ByteBuffer buffer -> buffer.equals(ByteBuffer.wrap(BYTES));
            case Map<?, ?> map -> map.size() == 1 && map.containsKey(TEXT);
            case List<?> list -> list.size() == 1 ? is(list.getFirst()) : spellsPlaceholder(list);
            case null, default -> false;
        };
    }

    /** An array of numbers or dates has one element for each byte. */
    private static boolean spellsPlaceholder(List<?> list) {
        return list.size() == BYTES.length
                && IntStream.range(0, BYTES.length).allMatch(at -> switch (list.get(at)) {
                    case Number number -> number.doubleValue() == BYTES[at];
                    case LocalDate date -> date.toEpochDay() == BYTES[at];
                    case null, default -> false;
                });
    }
}
