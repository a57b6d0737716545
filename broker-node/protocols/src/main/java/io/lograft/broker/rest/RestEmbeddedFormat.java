package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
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
        json.writeStringField("topic", record.getTopic());
        json.writeNumberField("partition", record.getPartition());
        json.writeNumberField("offset", record.getOffset());
        json.writeNumberField("timestamp", record.getTimestampMs());
        writePayload(json, "key", record.hasKey() ? record.getKey() : null);
        writePayload(json, "value", record.hasValue() ? record.getValue() : null);
        json.writeArrayFieldStart("headers");
        for (Header header : record.getHeadersList()) {
            json.writeStartObject();
            json.writeStringField("key", header.getKey());
            writeString(json, "value", header.hasValue() ? header.getValue() : null);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * Writes a key or value. One that is not JSON is written as a string with a format field, so that no record can
     * block a reader.
     */
    private void writePayload(JsonGenerator json, String name, ByteString bytes) throws IOException {
        boolean isText = this == JSON && bytes != null && isText(bytes);
        if (isText && JsonBodies.isValue(bytes.toStringUtf8())) {
            json.writeFieldName(name);
            json.writeRawValue(bytes.toStringUtf8());
            return;
        }
        writeString(json, name, bytes);
        if (isText) {
            json.writeStringField(name + "_format", "text");
        }
    }

    /** JSON takes six bytes for most control characters. So bytes that have many count as binary, although they are UTF-8. */
    private static boolean isText(ByteString bytes) {
        int controlCount = 0;
        for (ByteString.ByteIterator each = bytes.iterator(); each.hasNext(); ) {
            byte next = each.nextByte();
            if (next >= 0 && next < ' ' && next != '\t' && next != '\n' && next != '\r') {
                controlCount++;
            }
        }
        return controlCount <= bytes.size() / BYTES_PER_CONTROL && bytes.isValidUtf8();
    }

    private void writeString(JsonGenerator json, String name, ByteString bytes) throws IOException {
        if (bytes == null) {
            json.writeNullField(name);
        } else if (this != BINARY && isText(bytes)) {
            json.writeStringField(name, bytes.toStringUtf8());
        } else {
            json.writeStringField(name, Base64.getEncoder().encodeToString(bytes.toByteArray()));
            if (this != BINARY) {
                json.writeStringField(name + "_format", "binary");
            }
        }
    }
}
