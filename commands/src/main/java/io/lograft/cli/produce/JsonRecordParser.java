package io.lograft.cli.produce;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.lograft.broker.report.Json;
import io.lograft.broker.text.JsonText;
import io.lograft.client.ProducerRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Parses the records of {@code produce --input json}, which have the format of {@code consume --output json}. A
 * null value must be explicit, because it is a tombstone. Not thread-safe.
 */
final class JsonRecordParser {
    private static final List<String> CONTENT =
            List.of("key", "keyBase64", "value", "valueBase64", "headers", "timestampMs");
    /** The fields that describe where a record was read. They are silently ignored. */
    private static final Set<String> ORIGIN = Set.of("topic", "partition", "offset", "timestampType", "leaderEpoch");

    private static final int IGNORED_NAMES_MAX = 20;

    private final String topic;
    private final Set<String> ignored = new TreeSet<>();

    JsonRecordParser(String topic) {
        this.topic = topic;
    }

    /** The first unknown fields of the records so far. */
    Set<String> ignoredFields() {
        return ignored;
    }

    /** Throws IllegalArgumentException, which names the cause, for a JSON object that is no record. */
    ProducerRecord record(byte[] object) {
        try (JsonParser reader = JsonText.parser(text(object))) {
            reader.nextToken();
            Fields fields = new Fields(reader);
            fields.checkValue("it");
            ProducerRecord record = ProducerRecord.of(topic, fields.key, fields.value);
            for (Fields header : fields.headers) {
                record = record.withHeader(text(header.key), header.value);
            }
            fields.unknown.stream()
                    .limit(Math.max(0, IGNORED_NAMES_MAX - ignored.size()))
                    .forEach(ignored::add);
            return fields.timestampMs == ProducerRecord.NOW ? record : record.withTimestamp(fields.timestampMs);
        } catch (IOException e) {
            throw new IllegalArgumentException("it is not a record in the format of 'consume --output json'", e);
        }
    }

    private static String text(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "it is not UTF-8 text; convert the input, or give bytes as keyBase64 and valueBase64", e);
        }
    }

    /** The fields of a record or a header. */
    private static final class Fields {
        private final Set<String> names = new HashSet<>();
        private final List<String> unknown = new ArrayList<>();
        private final List<Fields> headers = new ArrayList<>();
        private byte[] key;
        private byte[] value;
        private long timestampMs = ProducerRecord.NOW;

        private Fields(JsonParser reader) throws IOException {
            for (String name = reader.nextFieldName(); name != null; name = reader.nextFieldName()) {
                reader.nextToken();
                if (!CONTENT.contains(name)) {
                    skip(name, reader);
                } else if (!names.add(name)) {
                    throw new IllegalArgumentException("it has \"" + name + "\" twice");
                } else if (reader.currentToken() != JsonToken.VALUE_NULL) {
                    read(name, reader);
                }
            }
        }

        private void skip(String name, JsonParser reader) throws IOException {
            String plain = name.replaceAll("[-_\\s]", "").toLowerCase(Locale.ROOT);
            for (String known : CONTENT) {
                if (known.toLowerCase(Locale.ROOT).equals(plain)) {
                    throw new IllegalArgumentException(Json.write(name) + " is not known; write \"" + known + "\"");
                }
            }
            if (!ORIGIN.contains(name)) {
                unknown.add(Json.write(name));
            }
            reader.skipChildren();
        }

        private void read(String name, JsonParser reader) throws IOException {
            switch (name) {
                case "key", "keyBase64" -> key = bytes(name, key, reader);
                case "value", "valueBase64" -> value = bytes(name, value, reader);
                case "timestampMs" -> timestampMs = time(string(name, reader));
                default -> readHeaders(reader);
            }
        }

        private static byte[] bytes(String name, byte[] former, JsonParser reader) throws IOException {
            if (former != null) {
                throw new IllegalArgumentException(
                        "it has its " + name.replace("Base64", "") + " both as text and in Base64");
            }
            String text = string(name, reader);
            if (name.endsWith("Base64")) {
                try {
                    return Base64.getDecoder().decode(text);
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("\"" + name + "\" is not Base64: " + e.getMessage(), e);
                }
            }
            if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
                throw new IllegalArgumentException("\"" + name + "\" has half of a surrogate pair");
            }
            return text.getBytes(StandardCharsets.UTF_8);
        }

        private static String string(String name, JsonParser reader) throws IOException {
            if (reader.currentToken() != JsonToken.VALUE_STRING
                    && !reader.currentToken().isNumeric()) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" is not a string; jq '." + name + " |= tojson' turns JSON into one");
            }
            return reader.getText();
        }

        private static long time(String text) {
            if (!text.matches("-1|[0-9]{1,18}([.]0*)?")) {
                throw new IllegalArgumentException(
                        "\"timestampMs\" is " + Json.write(text) + ", not a number of milliseconds since 1970");
            }
            if (text.matches("[1-9][0-9]{9}([.]0*)?")) {
                throw new IllegalArgumentException("\"timestampMs\" is " + text
                        + ", which looks like seconds, and would date the record in 1970; give milliseconds");
            }
            return Long.parseLong(text.replaceFirst("[.]0*", ""));
        }

        private void readHeaders(JsonParser reader) throws IOException {
            if (reader.currentToken() != JsonToken.START_ARRAY) {
                throw new IllegalArgumentException("\"headers\" is not a list like [{\"key\":\"a\",\"value\":\"1\"}]");
            }
            while (reader.nextToken() != JsonToken.END_ARRAY) {
                if (reader.currentToken() != JsonToken.START_OBJECT) {
                    throw new IllegalArgumentException(
                            "a header is not an object like {\"key\":\"a\",\"value\":\"1\"}");
                }
                Fields header = new Fields(reader);
                if (header.key == null) {
                    throw new IllegalArgumentException("a header has no key");
                }
                if (!header.unknown.isEmpty()) {
                    header.checkValue("a header");
                    unknown.addAll(header.unknown);
                }
                headers.add(header);
            }
        }

        private void checkValue(String subject) {
            if (!names.contains("value") && !names.contains("valueBase64")) {
                throw new IllegalArgumentException(subject + " has neither \"value\" nor \"valueBase64\""
                        + (unknown.isEmpty() ? "" : ", but the unknown " + String.join(", ", unknown))
                        + "; write \"value\":null for no value");
            }
        }
    }
}
