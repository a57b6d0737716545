package io.lograft.cli.consume;

import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.report.Json;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * Decodes keys and values with their registry schemas, for {@code consume --decode}.
 *
 * <p>A key or value that does not match its schema is printed raw, with a warning. A registry failure ends the command,
 * so that a group does not commit records that were never decoded.
 */
final class ConsumeOutputDecoder {
    private static final int WARNINGS_MAX = 10;

    /** Null without {@code --decode}. */
    private final RecordDecoder decoder;

    private final PrintStream warnings;
    private long undecodedCount;

    private ConsumeOutputDecoder(RecordDecoder decoder, PrintStream warnings) {
        this.decoder = decoder;
        this.warnings = warnings;
    }

    static ConsumeOutputDecoder none() {
        return new ConsumeOutputDecoder(null, null);
    }

    static ConsumeOutputDecoder by(RecordDecoder decoder, PrintStream warnings) {
        return new ConsumeOutputDecoder(decoder, warnings);
    }

    /** The part's JSON, or else its bytes. Null gives no bytes. */
    byte[] text(KeyOrValue part, ConsumerRecord record) {
        if (decoder != null && decode(part, record) instanceof DecodedKeyOrValue.Decoded decoded) {
            return decoded.json().getBytes(StandardCharsets.UTF_8);
        }
        byte[] bytes = part == KeyOrValue.KEY ? record.key() : record.value();
        return bytes == null ? new byte[0] : bytes;
    }

    /** Adds the decoded key and value to a record's JSON. The raw fields stay. */
    Record addTo(RecordJson json, ConsumerRecord record) {
        if (decoder == null) {
            return json;
        }
        PartResult key = PartResult.of(decode(KeyOrValue.KEY, record));
        PartResult value = PartResult.of(decode(KeyOrValue.VALUE, record));
        return new DecodedJson(json, key.json, key.schema, key.error, value.json, value.schema, value.error);
    }

    private record DecodedJson(
            @Json.Flat RecordJson bytes,
            @Json.IfPresent Optional<Json.Verbatim> keyDecoded,
            @Json.IfPresent Optional<Schema> keySchema,
            @Json.IfPresent Optional<String> keyDecodeError,
            @Json.IfPresent Optional<Json.Verbatim> valueDecoded,
            @Json.IfPresent Optional<Schema> valueSchema,
            @Json.IfPresent Optional<String> valueDecodeError) {}

    private record Schema(String id, SchemaFormat format, String type) {}

    /** The result of decoding a key or a value. */
    private record PartResult(Optional<Json.Verbatim> json, Optional<Schema> schema, Optional<String> error) {
        static PartResult of(DecodedKeyOrValue part) {
            return switch (part) {
                case DecodedKeyOrValue.Decoded decoded ->
                    new PartResult(
                            Optional.of(new Json.Verbatim(decoded.json())),
                            Optional.of(new Schema(decoded.schemaId(), decoded.format(), decoded.typeName())),
                            Optional.empty());
                case DecodedKeyOrValue.Undecoded why ->
                    new PartResult(Optional.empty(), Optional.empty(), Optional.of(why.reason()));
                case DecodedKeyOrValue.Plain _ -> new PartResult(Optional.empty(), Optional.empty(), Optional.empty());
            };
        }
    }

    private DecodedKeyOrValue decode(KeyOrValue part, ConsumerRecord record) {
        DecodedKeyOrValue result = part == KeyOrValue.KEY ? decoder.key(record) : decoder.value(record);
        if (result instanceof DecodedKeyOrValue.Undecoded undecoded) {
            String message = "the " + name(part) + " at offset " + record.offset() + " of " + record.topicPartition()
                    + " is not decoded: " + undecoded.reason().replaceAll("\\p{Cc}", "?");
            if (undecoded.isRegistryFailure()) {
                throw new LograftException(ErrorCode.UNAVAILABLE, message);
            }
            if (++undecodedCount <= WARNINGS_MAX) {
                warnings.println("warning: " + message
                        + (undecodedCount == WARNINGS_MAX ? " (further warnings are left out)" : ""));
            }
        }
        return result;
    }

    private static String name(KeyOrValue part) {
        return part.name().toLowerCase(Locale.ROOT);
    }
}
