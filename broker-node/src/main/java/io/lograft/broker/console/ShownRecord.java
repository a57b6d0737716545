package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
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
        List<RecordHeader> all = record.headers();
        List<Map<String, Object>> headers = all.stream()
                .limit(HEADERS_MAX)
                .map(header -> Json.object(
                        "key",
                        bytes(StandardCharsets.UTF_8.encode(header.key()), OTHER_BYTES_MAX),
                        "value",
                        bytes(header.value() == null ? null : ByteBuffer.wrap(header.value()), OTHER_BYTES_MAX)))
                .toList();
        return Json.object(
                "partition", record.partition(),
                "offset", record.offset(),
                "timestampMs", record.timestampMs(),
                "key", bytes(record.keyBuffer(), OTHER_BYTES_MAX),
                "value", bytes(record.valueBuffer(), VALUE_BYTES_MAX),
                "headers", headers,
                "headerCount", all.size());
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
