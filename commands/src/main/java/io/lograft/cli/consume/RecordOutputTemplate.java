package io.lograft.cli.consume;

import io.lograft.broker.decode.KeyOrValue;
import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * How a record is printed: a text with {@code %t} topic, {@code %p} partition, {@code %o} offset, {@code %k} key,
 * {@code %v} value, {@code %T} timestamp in milliseconds, {@code %d} timestamp like 2026-01-31T12:00:00.000Z, {@code
 * %h} headers, {@code %%} a percent sign, and the escapes {@code \n}, {@code \t} and {@code \\}. Keys and values are
 * printed byte for byte, unless they are decoded. Ends each record with a line feed, unless the text does so itself.
 */
final class RecordOutputTemplate {
    /** Always with three digits below the second, so that lines are aligned. */
    private static final DateTimeFormatter DATE_TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final String format;

    /** Throws IllegalArgumentException for an unknown {@code %} placeholder. */
    RecordOutputTemplate(String format) {
        this.format = format.endsWith("\\n") ? format.substring(0, format.length() - 2) : format;
        for (int i = 0; i < format.length(); i++) {
            if (format.charAt(i) == '%') {
                i++;
                if (i == format.length() || "tpokvTdh%".indexOf(format.charAt(i)) < 0) {
                    throw new IllegalArgumentException("'" + format.substring(i - 1, Math.min(i + 1, format.length()))
                            + "' means nothing in '" + format + "'; use %t %p %o %k %v %T %d %h %%");
                }
            }
        }
    }

    /** Adds the record's line to the output. */
    void print(ConsumerRecord record, ConsumeOutputDecoder decoding, ByteArrayOutputStream out) {
        for (int i = 0; i < format.length(); i++) {
            char c = format.charAt(i);
            char next = i + 1 < format.length() ? format.charAt(i + 1) : 0;
            if (c == '%') {
                out.writeBytes(field(next, record, decoding));
                i++;
            } else if (c == '\\' && "nt\\".indexOf(next) >= 0) {
                out.write(next == 'n' ? '\n' : next == 't' ? '\t' : '\\');
                i++;
            } else {
                int codePoint = format.codePointAt(i);
                out.writeBytes(utf8(Character.toString(codePoint)));
                i += Character.charCount(codePoint) - 1;
            }
        }
        out.write('\n');
    }

    private static byte[] field(char name, ConsumerRecord record, ConsumeOutputDecoder decoding) {
        return switch (name) {
            case 't' -> utf8(record.topic());
            case 'p' -> utf8(Integer.toString(record.partition()));
            case 'o' -> utf8(Long.toString(record.offset()));
            case 'T' -> utf8(Long.toString(record.timestampMs()));
            case 'd' -> utf8(DATE_TIME.format(Instant.ofEpochMilli(record.timestampMs())));
            case 'k' -> decoding.text(KeyOrValue.KEY, record);
            case 'v' -> decoding.text(KeyOrValue.VALUE, record);
            case 'h' -> headers(record.headers());
            default -> new byte[] {'%'};
        };
    }

    private static byte[] headers(List<RecordHeader> headers) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (RecordHeader header : headers) {
            if (out.size() > 0) {
                out.write(',');
            }
            out.writeBytes(utf8(header.key() + "="));
            out.writeBytes(header.value() == null ? new byte[0] : header.value());
        }
        return out.toByteArray();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
