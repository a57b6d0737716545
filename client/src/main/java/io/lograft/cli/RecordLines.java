package io.lograft.cli;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.lograft.client.ProducerRecord;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** Makes a record of each line that {@code produce} reads. For one thread. */
final class RecordLines {
    /** The format of a line. */
    enum Form {
        /** A value, behind a key where there is a separator. */
        TEXT,
        /** A record as {@code consume --output json} prints it. */
        JSON
    }

    /**
     * How to read the lines.
     *
     * @param keySeparator between key and value, null for no keys
     * @param nullMarker a key or value that is this text is null; null for none
     * @param headers of every record, {@code K=V}
     * @param partition for every record, or null
     */
    record Options(Form form, String keySeparator, String nullMarker, List<String> headers, Integer partition) {}

    private final String topic;
    private final Options options;
    private final byte[] separator;
    private final byte[] nullMarker;
    private long withoutKey;
    private int returnsInFirst = -1;

    RecordLines(String topic, Options options) {
        this.topic = topic;
        this.options = options;
        this.separator = utf8(options.keySeparator);
        this.nullMarker = utf8(options.nullMarker);
    }

    /** Lines that lacked the separator that was asked for. */
    long withoutKey() {
        return withoutKey;
    }

    /** Carriage returns within the first line; with no other line they were meant as line ends. */
    int returnsInFirst() {
        return Math.max(0, returnsInFirst);
    }

    /** The record of a line; throws IllegalArgumentException for one that is not in the form that was asked for. */
    ProducerRecord record(byte[] line) {
        if (returnsInFirst < 0) {
            returnsInFirst = (int) new String(line, StandardCharsets.ISO_8859_1)
                    .chars()
                    .filter(c -> c == '\r')
                    .count();
        }
        ProducerRecord record = options.form == Form.JSON ? json(line) : text(line);
        for (String header : options.headers) {
            int equals = header.indexOf('=');
            record = record.withHeader(header.substring(0, equals), utf8(header.substring(equals + 1)));
        }
        return options.partition == null ? record : record.withPartition(options.partition);
    }

    private ProducerRecord text(byte[] line) {
        int at = separator == null ? -1 : indexOf(line, separator);
        if (at < 0) {
            withoutKey += separator == null ? 0 : 1;
            return ProducerRecord.of(topic, null, orNull(line));
        }
        byte[] value = Arrays.copyOfRange(line, at + separator.length, line.length);
        return ProducerRecord.of(topic, orNull(Arrays.copyOf(line, at)), orNull(value));
    }

    private byte[] orNull(byte[] bytes) {
        return Arrays.equals(bytes, nullMarker) ? null : bytes;
    }

    private static int indexOf(byte[] line, byte[] separator) {
        for (int i = 0; i + separator.length <= line.length; i++) {
            if (Arrays.equals(line, i, i + separator.length, separator, 0, separator.length)) {
                return i;
            }
        }
        return -1;
    }

    private ProducerRecord json(byte[] line) {
        try (JsonReader reader = new JsonReader(new StringReader(new String(line, StandardCharsets.UTF_8)))) {
            Fields fields = new Fields();
            fields.read(reader);
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("there is something behind the record");
            }
            ProducerRecord record = ProducerRecord.of(topic, fields.key, fields.value);
            for (Fields header : fields.headers) {
                record = record.withHeader(new String(header.key, StandardCharsets.UTF_8), header.value);
            }
            return fields.timestampMs < 0 ? record : record.withTimestamp(fields.timestampMs);
        } catch (IOException | IllegalStateException e) {
            throw new IllegalArgumentException("it is no record as 'consume --output json' prints it", e);
        }
    }

    /**
     * The JSON fields of a record and a header; other fields (topic, partition, offset) belong to the record's origin.
     */
    private static final class Fields {
        private byte[] key;
        private byte[] value;
        private long timestampMs = ProducerRecord.NOW;
        private final List<Fields> headers = new java.util.ArrayList<>();

        private void read(JsonReader reader) throws IOException {
            reader.beginObject();
            while (reader.hasNext()) {
                String name = reader.nextName();
                if (reader.peek() == JsonToken.NULL) {
                    reader.nextNull();
                    continue;
                }
                switch (name) {
                    case "key" -> key = utf8(reader.nextString());
                    case "value" -> value = utf8(reader.nextString());
                    case "keyBase64" -> key = Base64.getDecoder().decode(reader.nextString());
                    case "valueBase64" -> value = Base64.getDecoder().decode(reader.nextString());
                    case "timestampMs" -> timestampMs = reader.nextLong();
                    case "headers" -> readHeaders(reader);
                    default -> reader.skipValue();
                }
            }
            reader.endObject();
        }

        private void readHeaders(JsonReader reader) throws IOException {
            reader.beginArray();
            while (reader.hasNext()) {
                Fields header = new Fields();
                header.read(reader);
                if (header.key == null) {
                    throw new IllegalArgumentException("a header has no key");
                }
                headers.add(header);
            }
            reader.endArray();
        }
    }

    private static byte[] utf8(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
