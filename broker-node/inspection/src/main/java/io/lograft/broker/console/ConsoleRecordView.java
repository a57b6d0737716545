package io.lograft.broker.console;

import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.report.Json;
import io.lograft.client.ConsumerRecord;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A record prepared for display in the web console. Its key, value and headers are shown as text if they are valid
 * UTF-8, and otherwise in hexadecimal. Long ones are truncated. A key or value that has a schema is also decoded to
 * JSON, so {@link #of} may block while the schema is fetched.
 */
record ConsoleRecordView(
        int partition,
        long offset,
        long timestampMs,
        Optional<Shown> key,
        Optional<Shown> value,
        List<ShownHeader> headers,
        int headerCount,
        Optional<DeadLetterDetails> death) {
    /** How many bytes of each part are shown, and how many headers. */
    record Limits(int keyBytes, int valueBytes, int headerBytes, int headers) {
        /** A key of Kafka Connect carries its schema, so it needs room. */
        static final Limits IN_LIST = new Limits(2 << 10, 16 << 10, 256, 30);

        static final Limits ALONE = new Limits(64 << 10, 1 << 20, 16 << 10, 100);
    }

    /**
     * A key, a value or a header for display. The raw bytes stay beside the decoded form, for other views and for the
     * export.
     */
    record Shown(
            String text,
            boolean isBinary,
            boolean isCut,
            int sizeBytes,
            @Json.IfPresent Optional<Schema> schema) {}

    record ShownHeader(Shown key, Optional<Shown> value) {}

    /** The result of decoding a key or a value with its schema: either the content or a problem. */
    record Schema(
            String id,
            @Json.IfPresent Optional<String> problem,
            @Json.Flat Optional<DecodedText> content) {}

    record DecodedText(String format, String typeName, String json, boolean isCut) {}

    static ConsoleRecordView of(
            ConsumerRecord record, Limits limits, RecordDecoder decoder, Optional<DeadLetterDetails> death) {
        List<RecordHeader> all = record.headers();
        return new ConsoleRecordView(
                record.partition(),
                record.offset(),
                record.timestampMs(),
                part(record.keyBuffer(), decoder.key(record), limits.keyBytes()),
                part(record.valueBuffer(), decoder.value(record), limits.valueBytes()),
                all.stream()
                        .limit(limits.headers())
                        .map(header -> header(header, limits.headerBytes()))
                        .toList(),
                all.size(),
                death);
    }

    private static ShownHeader header(RecordHeader header, int shownMax) {
        return new ShownHeader(
                bytes(StandardCharsets.UTF_8.encode(header.key()), shownMax, Optional.empty()),
                Optional.ofNullable(header.value())
                        .map(value -> bytes(ByteBuffer.wrap(value), shownMax, Optional.empty())));
    }

    private static Optional<Shown> part(ByteBuffer whole, DecodedKeyOrValue decoded, int shownMax) {
        return Optional.ofNullable(whole).map(present -> bytes(present, shownMax, schema(decoded, shownMax)));
    }

    private static Optional<Schema> schema(DecodedKeyOrValue decoded, int shownMax) {
        return switch (decoded) {
            case DecodedKeyOrValue.Plain _ -> Optional.empty();
            case DecodedKeyOrValue.Undecoded why ->
                Optional.of(new Schema(why.schemaId(), Optional.of(why.reason()), Optional.empty()));
            case DecodedKeyOrValue.Decoded part -> {
                String json = part.json();
                DecodedText content = new DecodedText(
                        part.format().name().toLowerCase(Locale.ROOT),
                        part.typeName(),
                        json.substring(0, Math.min(shownMax, json.length())),
                        json.length() > shownMax);
                yield Optional.of(new Schema(part.schemaId(), Optional.empty(), Optional.of(content)));
            }
        };
    }

    /** Renders bytes as text or hex, up to a limit. A character that the limit splits is dropped. */
    private static Shown bytes(ByteBuffer whole, int shownMax, Optional<Schema> schema) {
        int size = whole.remaining();
        int shown = Math.min(size, shownMax);
        byte[] bytes = new byte[shown];
        whole.get(bytes);
        CharBuffer text = CharBuffer.allocate(shown);
        boolean isBinary = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes, 0, shown), text, shown == size)
                .isError();
        return new Shown(
                isBinary
                        ? HexFormat.ofDelimiter(" ").formatHex(bytes, 0, shown)
                        : text.flip().toString(),
                isBinary,
                shown < size,
                size,
                schema);
    }
}
