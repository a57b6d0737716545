package io.lograft.cli.produce;

import io.lograft.broker.report.Json;
import io.lograft.client.ProducerRecord;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Parses each input line of {@code produce}, as text or JSON, into a record. Not thread-safe. */
final class ProduceLineParser {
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
     * @param lineHeaders with which each line begins, null for none
     * @param isStrict a line that lacks a separator is refused
     */
    record Options(
            Form form,
            String keySeparator,
            String nullMarker,
            List<String> headers,
            Integer partition,
            ProduceHeaderOptions lineHeaders,
            boolean isStrict) {}

    private final JsonRecordParser json;
    private final String topic;
    private final Options options;
    private final byte[] separator;
    private final byte[] nullMarker;
    private long withoutKey;
    private int returnsInFirst = -1;
    private boolean beginsLikeUtf16;

    ProduceLineParser(String topic, Options options) {
        this.topic = topic;
        this.options = options;
        this.json = new JsonRecordParser(topic);
        this.separator = utf8(options.keySeparator);
        this.nullMarker = utf8(options.nullMarker);
    }

    /** Lines that lacked the separator that was asked for. */
    long withoutKey() {
        return withoutKey;
    }

    /** Returns the number of carriage returns within the first line of text, which may be meant as line ends. */
    int returnsInFirst() {
        return Math.max(0, returnsInFirst);
    }

    /** Returns true if the first line begins with the byte order mark of UTF-16. */
    boolean beginsLikeUtf16() {
        return beginsLikeUtf16;
    }

    /** Returns the unknown JSON fields that were ignored. */
    Set<String> ignoredFields() {
        return json.ignoredFields();
    }

    /**
     * Returns the record of a line of text, or of a JSON object. Throws IllegalArgumentException if that is not in the
     * form that was asked for.
     */
    ProducerRecord record(byte[] line) {
        if (returnsInFirst < 0 && options.form == Form.TEXT) {
            String first = new String(line, StandardCharsets.ISO_8859_1);
            returnsInFirst = (int) first.chars().filter(c -> c == '\r').count();
            beginsLikeUtf16 = first.startsWith("\u00ff\u00fe") || first.startsWith("\u00fe\u00ff");
        }
        ProducerRecord record = options.form == Form.JSON ? ofJson(line) : withHeaders(line);
        for (String header : options.headers) {
            int equals = header.indexOf('=');
            record = record.withHeader(header.substring(0, equals), utf8(header.substring(equals + 1)));
        }
        return options.partition == null ? record : record.withPartition(options.partition);
    }

    /** JSON has its own null. A line with the null marker is refused, as it may mean that text or a tombstone. */
    private ProducerRecord ofJson(byte[] line) {
        ProducerRecord record = json.record(line);
        if (nullMarker != null
                && (Arrays.equals(record.key(), nullMarker) || Arrays.equals(record.value(), nullMarker))) {
            throw new IllegalArgumentException(
                    "it has the text of --null-marker; in JSON write null, or leave that option out to write the text");
        }
        return record;
    }

    private ProducerRecord withHeaders(byte[] line) {
        byte[] delimiter = options.lineHeaders == null ? null : utf8(options.lineHeaders.delimiter());
        int at = find(line, delimiter, "headers delimiter");
        if (at < 0) {
            return text(line);
        }
        ProducerRecord record = text(Arrays.copyOfRange(line, at + delimiter.length, line.length));
        byte[] headers = orNull(Arrays.copyOf(line, at));
        for (RecordHeader header : headers == null ? List.<RecordHeader>of() : options.lineHeaders.parse(headers)) {
            if (header.value() == null && options.isStrict) {
                throw new IllegalArgumentException("the header " + Json.write(header.key()) + " has no key separator");
            }
            record = record.withHeader(header.key(), orNull(header.value()));
        }
        return record;
    }

    /** Returns a separator's position, or -1 if it is null or absent. In strict mode, an absent one throws. */
    private int find(byte[] line, byte[] wanted, String name) {
        int at = wanted == null ? -1 : indexOf(line, wanted);
        if (at < 0 && wanted != null && options.isStrict) {
            throw new IllegalArgumentException(
                    "it has no " + name + " " + Json.write(new String(wanted, StandardCharsets.UTF_8)));
        }
        return at;
    }

    private ProducerRecord text(byte[] line) {
        int at = find(line, separator, "key separator");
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

    private static byte[] utf8(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
