package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.google.protobuf.ByteString;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.LogRecord;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The encodings of record keys and values in the REST API's JSON. They are the embedded formats of Confluent REST Proxy
 * v2. Pure.
 */
public enum RestEmbeddedFormat {
    /** Keys and values are JSON themselves, and the values of headers are text. */
    JSON("application/vnd.kafka.json.v2+json"),
    /** Keys, values and header values are Base64. */
    BINARY("application/vnd.kafka.binary.v2+json"),
    /** Only for reading: keys and values are strings, even if they look like JSON. Confluent's proxy does not have it. */
    TEXT("application/json");

    /** The type of a batch that names no format. Confluent's proxy reads it as Base64. */
    private static final String WITHOUT_FORMAT = "application/vnd.kafka.v2+json";

    private static final int BYTES_PER_CONTROL = 5;

    // The names of a record's fields are encoded once.
    private static final SerializedString TOPIC = new SerializedString("topic");
    private static final SerializedString PARTITION = new SerializedString("partition");
    private static final SerializedString OFFSET = new SerializedString("offset");
    private static final SerializedString TIMESTAMP = new SerializedString("timestamp");
    private static final SerializedString HEADERS = new SerializedString("headers");
    private static final Field KEY = new Field(new SerializedString("key"), new SerializedString("key_format"));
    private static final Field VALUE = new Field(new SerializedString("value"), new SerializedString("value_format"));

    private record Field(SerializedString name, SerializedString formatName) {}

    private final String mediaType;

    RestEmbeddedFormat(String mediaType) {
        this.mediaType = mediaType;
    }

    String mediaType() {
        return mediaType;
    }

    /**
     * Returns the format of a batch with this media type. Plain {@code application/json} has none, because Confluent's
     * proxy reads it as Base64, and people mean JSON by it.
     */
    static Optional<RestEmbeddedFormat> ofBatch(String mediaType) {
        return mediaType.equals(WITHOUT_FORMAT) ? Optional.of(BINARY) : namedIn(mediaType);
    }

    static RestEmbeddedFormat ofAccepted(String accept) {
        return namedIn(accept).orElse(JSON);
    }

    private static Optional<RestEmbeddedFormat> namedIn(String header) {
        return Stream.of(JSON, BINARY)
                .filter(format -> header.toLowerCase(Locale.ROOT).contains(format.mediaType))
                .findFirst();
    }

    void write(JsonGenerator json, LogRecord record) throws IOException {
        json.writeStartObject();
        json.writeFieldName(TOPIC);
        json.writeString(record.getTopic());
        json.writeFieldName(PARTITION);
        json.writeNumber(record.getPartition());
        json.writeFieldName(OFFSET);
        json.writeNumber(record.getOffset());
        json.writeFieldName(TIMESTAMP);
        json.writeNumber(record.getTimestampMs());
        writeField(json, KEY, record.hasKey() ? record.getKey() : null, this);
        writeField(json, VALUE, record.hasValue() ? record.getValue() : null, this);
        json.writeFieldName(HEADERS);
        json.writeStartArray();
        for (Header header : record.getHeadersList()) {
            json.writeStartObject();
            json.writeStringField("key", header.getKey());
            writeField(json, VALUE, header.hasValue() ? header.getValue() : null, this == JSON ? TEXT : this);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * Writes a key or value. One that does not have the wanted format is written as a string with a format field, so
     * that no record can block a reader.
     */
    private static void writeField(JsonGenerator json, Field field, ByteString content, RestEmbeddedFormat wanted)
            throws IOException {
        json.writeFieldName(field.name());
        if (content == null) {
            json.writeNull();
            return;
        }
        byte[] bytes = content.toByteArray();
        RestEmbeddedFormat used;
        if (wanted == BINARY || !isText(bytes, content)) {
            used = BINARY;
            byte[] encoded = Base64.getEncoder().encode(bytes);
            json.writeRawUTF8String(encoded, 0, encoded.length);
        } else if (wanted == JSON && JsonSyntax.isValue(bytes)) {
            used = JSON;
            JsonBodies.writeVerbatim(json, bytes);
        } else {
            used = TEXT;
            json.writeUTF8String(bytes, 0, bytes.length);
        }
        if (used != wanted) {
            json.writeFieldName(field.formatName());
            json.writeString(used == TEXT ? "text" : "binary");
        }
    }

    /** JSON takes six bytes for most control characters. So bytes that have many count as binary, although they are UTF-8. */
    private static boolean isText(byte[] bytes, ByteString content) {
        int controlCount = 0;
        boolean isAscii = true;
        for (byte next : bytes) {
            if (next < ' ') {
                isAscii &= next >= 0;
                controlCount += next >= 0 && next != '\t' && next != '\n' && next != '\r' ? 1 : 0;
            }
        }
        return controlCount <= bytes.length / BYTES_PER_CONTROL && (isAscii || content.isValidUtf8());
    }
}
