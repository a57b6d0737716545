package io.lograft.cli.kafka;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lograft.cli.CliFailure;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Prints a record as Kafka's console consumer does, by the properties that its users give: {@code print.key=true},
 * {@code key.separator=:}, … Pure.
 */
final class ConsoleFormat {
    private static final Set<String> KNOWN = Set.of(
            "print.timestamp",
            "print.key",
            "print.offset",
            "print.partition",
            "print.delivery",
            "print.epoch",
            "print.headers",
            "print.value",
            "key.separator",
            "line.separator",
            "headers.separator",
            "null.literal",
            "key.deserializer",
            "value.deserializer",
            "headers.deserializer");

    private final Map<String, String> properties;
    private final Reading key;
    private final Reading value;
    private final Reading header;

    /** How the bytes of a key or a value are decoded. */
    private enum Reading {
        STRING,
        BYTES,
        SHORT,
        INTEGER,
        LONG,
        FLOAT,
        DOUBLE;

        /** By the name of Kafka's class, with or without its package. */
        private static Reading of(String deserializer) {
            String name =
                    deserializer.substring(deserializer.lastIndexOf('.') + 1).strip();
            return switch (name) {
                case "StringDeserializer" -> STRING;
                case "ByteArrayDeserializer", "BytesDeserializer", "ByteBufferDeserializer" -> BYTES;
                case "ShortDeserializer" -> SHORT;
                case "IntegerDeserializer" -> INTEGER;
                case "LongDeserializer" -> LONG;
                case "FloatDeserializer" -> FLOAT;
                case "DoubleDeserializer" -> DOUBLE;
                default ->
                    throw new WrongToolUsageException("deserializer " + deserializer
                            + " is not supported: use String, Short, Integer, Long, Float, Double or ByteArray, or print"
                            + " the bytes with \"lograft consume TOPIC --output json\"");
            };
        }

        private byte[] print(byte[] bytes) {
            int size = switch (this) {
                case STRING, BYTES -> bytes.length;
                case SHORT -> Short.BYTES;
                case INTEGER, FLOAT -> Integer.BYTES;
                case LONG, DOUBLE -> Long.BYTES;
            };
            if (bytes.length != size) {
                throw new CliFailure(
                        CliFailure.USAGE,
                        "a record has " + bytes.length + " bytes where a " + name().toLowerCase(Locale.ROOT) + " has "
                                + size + ": it does not match the deserializer");
            }
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return switch (this) {
                case STRING, BYTES -> bytes;
                case SHORT -> utf8(Short.toString(buffer.getShort()));
                case INTEGER -> utf8(Integer.toString(buffer.getInt()));
                case LONG -> utf8(Long.toString(buffer.getLong()));
                case FLOAT -> utf8(Float.toString(buffer.getFloat()));
                case DOUBLE -> utf8(Double.toString(buffer.getDouble()));
            };
        }
    }

    /** Throws {@link WrongToolUsageException} for a name that means nothing. */
    ConsoleFormat(Map<String, String> properties) {
        this.properties = Map.copyOf(properties);
        for (String name : properties.keySet()) {
            if (!KNOWN.contains(name)) {
                throw new WrongToolUsageException("property " + name + " is not known; there are "
                        + String.join(", ", KNOWN.stream().sorted().toList()));
            }
        }
        key = Reading.of(properties.getOrDefault("key.deserializer", "StringDeserializer"));
        value = Reading.of(properties.getOrDefault("value.deserializer", "StringDeserializer"));
        header = Reading.of(properties.getOrDefault("headers.deserializer", "StringDeserializer"));
    }

    /** True if it prints fields that only {@code consume --details} gives. */
    boolean needsDetails() {
        return isAsked("print.timestamp", false) || isAsked("print.epoch", false);
    }

    /** The text of a record that {@code consume --output json} has printed. */
    byte[] print(String json) {
        JsonObject record = JsonParser.parseString(json).getAsJsonObject();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (isAsked("print.timestamp", false)) {
            add(
                    out,
                    utf8(record.get("timestampType").getAsString() + ":"
                            + record.get("timestampMs").getAsLong()));
        }
        if (isAsked("print.partition", false)) {
            add(out, utf8("Partition:" + record.get("partition").getAsInt()));
        }
        if (isAsked("print.offset", false)) {
            add(out, utf8("Offset:" + record.get("offset").getAsLong()));
        }
        if (isAsked("print.delivery", false)) {
            add(out, utf8("Delivery:NOT_PRESENT"));
        }
        if (isAsked("print.epoch", false)) {
            add(out, utf8("Epoch:" + record.get("leaderEpoch").getAsInt()));
        }
        if (isAsked("print.headers", false)) {
            add(out, headers(record.getAsJsonArray("headers")));
        }
        if (isAsked("print.key", false)) {
            add(out, text(record, "key", key));
        }
        if (isAsked("print.value", true)) {
            add(out, text(record, "value", value));
        }
        // Without its last separator, which stands behind each field.
        int end = Math.max(0, out.size() - separator().length);
        byte[] line = out.toByteArray();
        out.reset();
        out.write(line, 0, end);
        out.writeBytes(utf8(properties.getOrDefault("line.separator", "\n")));
        return out.toByteArray();
    }

    private boolean isAsked(String property, boolean fallback) {
        return Boolean.parseBoolean(
                properties.getOrDefault(property, Boolean.toString(fallback)).strip());
    }

    private void add(ByteArrayOutputStream out, byte[] field) {
        out.writeBytes(field);
        out.writeBytes(separator());
    }

    private byte[] separator() {
        return utf8(properties.getOrDefault("key.separator", "\t"));
    }

    private byte[] headers(JsonArray headers) {
        if (headers.isEmpty()) {
            return utf8("NO_HEADERS");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (JsonElement element : headers) {
            JsonObject one = element.getAsJsonObject();
            out.writeBytes(utf8(out.size() == 0 ? "" : properties.getOrDefault("headers.separator", ",")));
            out.writeBytes(utf8(one.get("key").getAsString() + ":"));
            out.writeBytes(text(one, "value", header));
        }
        return out.toByteArray();
    }

    private byte[] text(JsonObject object, String name, Reading reading) {
        JsonElement base64 = object.get(name + "Base64");
        JsonElement text = object.get(name);
        if (base64 == null && text.isJsonNull()) {
            return utf8(properties.getOrDefault("null.literal", "null"));
        }
        return reading.print(
                base64 == null ? utf8(text.getAsString()) : Base64.getDecoder().decode(base64.getAsString()));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
