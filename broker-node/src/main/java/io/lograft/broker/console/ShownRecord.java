package io.lograft.broker.console;

import io.lograft.cli.Json;
import io.lograft.client.ConsumerRecord;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * A record as the console shows it: text where its bytes are UTF-8, else hexadecimal digits, and cut where it is long.
 * Pure.
 */
final class ShownRecord {
    private static final int VALUE_BYTES_MAX = 16 << 10;
    private static final int OTHER_BYTES_MAX = 256;
    private static final int HEADERS_MAX = 30;

    private ShownRecord() {}

    static Map<String, Object> json(ConsumerRecord record) {
        List<Map<String, Object>> headers = record.headers().stream()
                .limit(HEADERS_MAX)
                .map(header -> Json.object(
                        "key",
                        bytes(header.key().getBytes(StandardCharsets.UTF_8), OTHER_BYTES_MAX),
                        "value",
                        bytes(header.value(), OTHER_BYTES_MAX)))
                .toList();
        return Json.object(
                "partition", record.partition(),
                "offset", record.offset(),
                "timestampMs", record.timestampMs(),
                "key", bytes(record.key(), OTHER_BYTES_MAX),
                "value", bytes(record.value(), VALUE_BYTES_MAX),
                "headers", headers,
                "headerCount", record.headers().size());
    }

    /** Null for null. A character that the cut goes through is left out. */
    static Map<String, Object> bytes(byte[] bytes, int shownMax) {
        if (bytes == null) {
            return null;
        }
        int shown = Math.min(bytes.length, shownMax);
        CharBuffer text = CharBuffer.allocate(shown);
        boolean isBinary = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes, 0, shown), text, shown == bytes.length)
                .isError();
        return Json.object(
                "text",
                isBinary
                        ? HexFormat.ofDelimiter(" ").formatHex(bytes, 0, shown)
                        : text.flip().toString(),
                "isBinary",
                isBinary,
                "isCut",
                shown < bytes.length,
                "sizeBytes",
                bytes.length);
    }
}
