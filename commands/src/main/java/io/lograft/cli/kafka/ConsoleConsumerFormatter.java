package io.lograft.cli.kafka;

import io.lograft.cli.CliFailure;
import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Formats a record as Kafka's console consumer does, following formatter properties such as {@code print.key=true} and
 * {@code key.separator=:}. Pure.
 */
public final class ConsoleConsumerFormatter {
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
    private final Decoder key;
    private final Decoder value;
    private final Decoder header;

    /** A record of the SDK or of Kafka's client. The key and the value are copied only if they are printed. */
    public record PrintableRecord(
            String timestamp,
            int partition,
            long offset,
            Optional<Short> deliveryCount,
            int leaderEpoch,
            List<RecordHeader> headers,
            Supplier<byte[]> key,
            Supplier<byte[]> value) {}

    /** How the bytes of a key or a value are decoded. */
    private enum Decoder {
        STRING,
        BYTES,
        SHORT,
        INTEGER,
        LONG,
        FLOAT,
        DOUBLE;

        /** Finds the decoder for a Kafka deserializer's class name, with or without its package. */
        private static Decoder of(String deserializer) {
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
                    throw new KafkaToolUsageException("deserializer " + deserializer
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

    /** Throws {@link KafkaToolUsageException} for an unknown property. */
    ConsoleConsumerFormatter(Map<String, String> properties) {
        this.properties = Map.copyOf(properties);
        for (String name : properties.keySet()) {
            if (!KNOWN.contains(name)) {
                throw new KafkaToolUsageException("property " + name + " is not known; there are "
                        + String.join(", ", KNOWN.stream().sorted().toList()));
            }
        }
        key = Decoder.of(properties.getOrDefault("key.deserializer", "StringDeserializer"));
        value = Decoder.of(properties.getOrDefault("value.deserializer", "StringDeserializer"));
        header = Decoder.of(properties.getOrDefault("headers.deserializer", "StringDeserializer"));
    }

    byte[] print(ConsumerRecord record) {
        return print(new PrintableRecord(
                (record.isLogAppendTime() ? "LogAppendTime:" : "CreateTime:") + record.timestampMs(),
                record.partition(),
                record.offset(),
                Optional.empty(),
                record.leaderEpoch(),
                record.headers(),
                record::key,
                record::value));
    }

    public byte[] print(PrintableRecord record) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (isEnabled("print.timestamp", false)) {
            add(out, utf8(record.timestamp()));
        }
        if (isEnabled("print.partition", false)) {
            add(out, utf8("Partition:" + record.partition()));
        }
        if (isEnabled("print.offset", false)) {
            add(out, utf8("Offset:" + record.offset()));
        }
        if (isEnabled("print.delivery", false)) {
            add(
                    out,
                    utf8("Delivery:"
                            + record.deliveryCount().map(String::valueOf).orElse("NOT_PRESENT")));
        }
        if (isEnabled("print.epoch", false)) {
            add(out, utf8("Epoch:" + record.leaderEpoch()));
        }
        if (isEnabled("print.headers", false)) {
            add(out, headers(record.headers()));
        }
        if (isEnabled("print.key", false)) {
            add(out, text(record.key().get(), key));
        }
        if (isEnabled("print.value", true)) {
            add(out, text(record.value().get(), value));
        }
        // Drop the separator after the last field.
        int end = Math.max(0, out.size() - separator().length);
        byte[] line = out.toByteArray();
        out.reset();
        out.write(line, 0, end);
        out.writeBytes(utf8(properties.getOrDefault("line.separator", "\n")));
        return out.toByteArray();
    }

    private boolean isEnabled(String property, boolean fallback) {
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

    private byte[] headers(List<RecordHeader> headers) {
        if (headers.isEmpty()) {
            return utf8("NO_HEADERS");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (RecordHeader one : headers) {
            out.writeBytes(utf8(out.size() == 0 ? "" : properties.getOrDefault("headers.separator", ",")));
            out.writeBytes(utf8(one.key() + ":"));
            out.writeBytes(text(one.value(), header));
        }
        return out.toByteArray();
    }

    private byte[] text(byte[] bytes, Decoder decoder) {
        return bytes == null ? utf8(properties.getOrDefault("null.literal", "null")) : decoder.print(bytes);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
