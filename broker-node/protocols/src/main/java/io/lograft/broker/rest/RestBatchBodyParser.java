package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.Failure;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Parses the body of a REST produce request, <code>{"records": […]}</code>. The format is that of Confluent's REST
 * Proxy v2, extended with record headers and timestamps. Throws {@link RequestFailedException} for an invalid body.
 * Pure.
 */
final class RestBatchBodyParser {
    private final ByteString body;
    private final RestEmbeddedFormat format;
    private final PublishOneRequest shared;
    private final JsonParser json;

    private RestBatchBodyParser(ByteString body, RestEmbeddedFormat format, PublishOneRequest shared, JsonParser json) {
        this.body = body;
        this.format = format;
        this.shared = shared;
        this.json = json;
    }

    /** {@code shared} has the fields that the request's address gives to every record that lacks them. */
    static void read(
            ByteString posted, RestEmbeddedFormat format, PublishOneRequest shared, RestProduceRecords records) {
        ByteString body = JsonBodies.withoutByteOrderMark(posted);
        JsonBodies.readObject(body, json -> new RestBatchBodyParser(body, format, shared, json).readAll(records));
    }

    private void readAll(RestProduceRecords records) throws IOException {
        for (String field = nextField(); field != null; field = nextField()) {
            if (!field.equals("records")) {
                throw unknown("records");
            }
            expect(JsonToken.START_ARRAY, "an array");
            while (json.nextToken() != JsonToken.END_ARRAY) {
                List<Failure> faults = new ArrayList<>();
                int start = (int) json.currentTokenLocation().getCharOffset();
                records.add(record(faults));
                int end = (int) json.currentLocation().getCharOffset();
                JsonBodies.textFault(body.substring(start, end)).ifPresent(faults::add);
                if (!faults.isEmpty()) {
                    records.refuse(records.size() - 1, faults.getFirst());
                }
            }
        }
    }

    /** Moves to the next value of an object. Null counts as absent, as clients send it for the schemas that they lack. */
    private String nextField() throws IOException {
        String field = json.nextFieldName();
        while (field != null && json.nextToken() == JsonToken.VALUE_NULL) {
            field = json.nextFieldName();
        }
        return field;
    }

    /** Adds to {@code faults} what refuses only this record. */
    private PublishOneRequest.Builder record(List<Failure> faults) throws IOException {
        expect(JsonToken.START_OBJECT, "an object");
        PublishOneRequest.Builder request = shared.toBuilder();
        NewRecord.Builder record = request.getRecordBuilder();
        for (String field = nextField(); field != null; field = nextField()) {
            switch (field) {
                case "key" -> record.setKey(format == RestEmbeddedFormat.BINARY ? base64() : jsonKey());
                case "value" ->
                    record.setValue(format == RestEmbeddedFormat.BINARY ? base64() : JsonBodies.bytesOf(json, body));
                case "partition" -> request.setPartition((int) number(Integer.MAX_VALUE));
                case "timestamp" -> record.setTimestampMs(time(faults));
                case "deliver_at" -> record.setDeliverAtMs(time(faults));
                case "headers" -> readHeaders(record);
                default -> throw unknown("key, value, partition, headers, timestamp and deliver_at");
            }
        }
        if (shared.hasPartition() && request.getPartition() != shared.getPartition()) {
            throw invalid("names another partition than the address");
        }
        return request;
    }

    /** A key that is not text cannot be rewritten, and its record is refused. */
    private ByteString jsonKey() throws IOException {
        ByteString sent = JsonBodies.bytesOf(json, body);
        return JsonBodies.textFault(sent).isPresent() ? sent : JsonBodies.compact(sent);
    }

    private void readHeaders(NewRecord.Builder record) throws IOException {
        expect(JsonToken.START_ARRAY, "an array");
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (record.getHeadersCount() == RestProduceRecords.HEADERS_MAX) {
                throw invalid("is beyond the " + RestProduceRecords.HEADERS_MAX + " headers that a record may have");
            }
            record.addHeaders(header());
        }
    }

    private Header.Builder header() throws IOException {
        expect(JsonToken.START_OBJECT, "an object");
        Header.Builder header = Header.newBuilder();
        for (String field = nextField(); field != null; field = nextField()) {
            switch (field) {
                case "key" -> header.setKey(text());
                case "value" ->
                    header.setValue(format == RestEmbeddedFormat.JSON ? ByteString.copyFromUtf8(text()) : base64());
                default -> throw unknown("key and value");
            }
        }
        if (header.getKey().isEmpty()) {
            throw invalid("has no key");
        }
        return header;
    }

    private ByteString base64() throws IOException {
        expect(JsonToken.VALUE_STRING, "a string");
        try {
            // The program base64 breaks its lines.
            return UnsafeByteOperations.unsafeWrap(
                    Base64.getDecoder().decode(json.getText().replace("\n", "").replace("\r", "")));
        } catch (IllegalArgumentException malformed) {
            throw invalid("is not Base64");
        }
    }

    private String text() throws IOException {
        expect(JsonToken.VALUE_STRING, "a string");
        return JsonBodies.textOf(json, body);
    }

    /** A number that is no time is a fault of its record. Any other value makes the body malformed. */
    private long time(List<Failure> faults) throws IOException {
        try {
            return number(Long.MAX_VALUE);
        } catch (RequestFailedException invalid) {
            if (!json.currentToken().isNumeric()) {
                throw invalid;
            }
            faults.add(invalid.refusal());
            return 0;
        }
    }

    private long number(long max) throws IOException {
        expect(JsonToken.VALUE_NUMBER_INT, "a whole number");
        if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || json.getLongValue() < 0
                || json.getLongValue() > max) {
            throw invalid("is not in 0.." + max);
        }
        return json.getLongValue();
    }

    private void expect(JsonToken token, String what) {
        if (json.currentToken() != token) {
            throw invalid("is not " + what);
        }
    }

    private RequestFailedException unknown(String known) {
        return invalid("is an unknown field; known are " + known);
    }

    /** Returns an error that gives its location as a JSON pointer, such as /records/3/value. */
    private RequestFailedException invalid(String what) {
        return RestErrorException.invalid(TopicNameAndConfigValidator.abbreviate(JsonBodies.readable(
                        json.getParsingContext().pathAsPointer().toString()))
                + " " + what);
    }
}
