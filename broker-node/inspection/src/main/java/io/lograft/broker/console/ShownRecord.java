package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.broker.schema.DecodedPart;
import io.lograft.broker.schema.RecordDecoder;
import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A record as the console shows it: text where its bytes are UTF-8, else hexadecimal digits, and cut where it is long.
 * Blocks while the decoder fetches a schema.
 */
final class ShownRecord {
    /** How many bytes of each part are shown, and how many headers. */
    record Limits(int keyBytes, int valueBytes, int headerBytes, int headers) {
        /** A key of Kafka Connect carries its schema, so it needs room. */
        static final Limits IN_LIST = new Limits(2 << 10, 16 << 10, 256, 30);

        static final Limits ALONE = new Limits(64 << 10, 1 << 20, 16 << 10, 100);
    }

    private ShownRecord() {}

    static Map<String, Object> json(ConsumerRecord record, Limits limits, RecordDecoder decoder) {
        List<RecordHeader> all = record.headers();
        List<Map<String, Object>> headers = all.stream()
                .limit(limits.headers())
                .map(header -> Json.object(
                        "key",
                        bytes(StandardCharsets.UTF_8.encode(header.key()), limits.headerBytes()),
                        "value",
                        bytes(header.value() == null ? null : ByteBuffer.wrap(header.value()), limits.headerBytes())))
                .toList();
        return Json.object(
                "partition", record.partition(),
                "offset", record.offset(),
                "timestampMs", record.timestampMs(),
                "key", part(record.keyBuffer(), decoder.key(record), limits.keyBytes()),
                "value", part(record.valueBuffer(), decoder.value(record), limits.valueBytes()),
                "headers", headers,
                "headerCount", all.size());
    }

    /** The bytes stay beside what a schema makes of them, for other ways to read them and for the export. */
    static Map<String, Object> part(ByteBuffer whole, DecodedPart decoded, int shownMax) {
        Map<String, Object> shown = bytes(whole, shownMax);
        switch (decoded) {
            case DecodedPart.Plain _ -> {}
            case DecodedPart.Undecoded why ->
                shown.put("schema", Json.object("id", why.schemaId(), "problem", why.reason()));
            case DecodedPart.Decoded record ->
                shown.put(
                        "schema",
                        Json.object(
                                "id", record.schemaId(),
                                "format", record.format().name().toLowerCase(Locale.ROOT),
                                "typeName", record.typeName(),
                                "json",
                                        record.json()
                                                .substring(
                                                        0,
                                                        Math.min(
                                                                shownMax,
                                                                record.json().length())),
                                "isCut", record.json().length() > shownMax));
        }
        return shown;
    }

    /** Null for null. A character that the cut goes through is left out. */
    static Map<String, Object> bytes(ByteBuffer whole, int shownMax) {
        if (whole == null) {
            return null;
        }
        int size = whole.remaining();
        int shown = Math.min(size, shownMax);
        byte[] bytes = new byte[shown];
        whole.get(bytes);
        CharBuffer text = CharBuffer.allocate(shown);
        boolean isBinary = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes, 0, shown), text, shown == size)
                .isError();
        return Json.object(
                "text",
                isBinary
                        ? HexFormat.ofDelimiter(" ").formatHex(bytes, 0, shown)
                        : text.flip().toString(),
                "isBinary",
                isBinary,
                "isCut",
                shown < size,
                "sizeBytes",
                size);
    }
}
