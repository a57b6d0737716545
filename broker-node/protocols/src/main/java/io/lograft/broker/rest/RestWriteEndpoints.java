package io.lograft.broker.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.HttpWorkTimer;
import io.lograft.broker.http.WebRequest;
import io.lograft.broker.http.WebResponse;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The REST endpoints that write records. The whole body is read, encoded and validated before its first record is
 * written, so a request that can never succeed writes nothing. Thread-safe.
 */
public record RestWriteEndpoints(
        RestRecordValidator validator, RestSchemaEncoders encoders, RestSkippedRecordCounter skipped) {
    /** The parameters of every route that writes. */
    static final String PARAMETERS =
            "producer sequence on_error schema key_schema message_type timestamp_unit trace_headers";

    /** The largest key or value that is encoded by a schema. The work on it fits a user's smallest share. */
    private static final int ENCODED_JSON_BYTES_MAX = 512 << 10;

    /** The encoders build a tree, in which the three bytes of an empty object in an array take about 120. */
    private static final int HEAP_PER_JSON_BYTE = 40;

    WebResponse batch(RestRequestContext call) {
        WebRequest request = call.request();
        RestEmbeddedFormat format = RestEmbeddedFormat.ofBatch(request.mediaType())
                .orElseThrow(() -> HttpFailures.refusal(
                        415,
                        "Content-Type must be " + RestEmbeddedFormat.JSON.mediaType() + " or "
                                + RestEmbeddedFormat.BINARY.mediaType()
                                + "; to write the body as it is, post it to /topics/TOPIC/records"));
        PublishOneRequest.Builder shared = PublishOneRequest.newBuilder();
        call.partition().ifPresent(shared::setPartition);
        return write(
                call,
                call.partition(),
                records -> RestBatchBodyParser.read(request.content(), format, shared.build(), records));
    }

    WebResponse body(RestRequestContext call) {
        return write(
                call,
                call.parameters().number("partition", 0, Integer.MAX_VALUE).map(Long::intValue),
                records -> RestRawBodyParser.read(call.request(), call.parameters(), records));
    }

    private WebResponse write(
            RestRequestContext call, Optional<Integer> partition, Consumer<RestProduceRecords> reading) {
        RestRecordWriter writer = RestRecordWriter.of(call.parameters());
        RestProduceRecords records = new RestProduceRecords(
                call.name(),
                call.parameters()
                        .choice("on_error", RestProduceRecords.OnError.class)
                        .orElse(RestProduceRecords.OnError.FAIL),
                call.parameters().choice("timestamp_unit", RestTimestampUnit.class),
                call.memory());
        RestTraceHeaders trace = RestTraceHeaders.of(call.request(), call.parameters());
        authorize(call);
        WebResponse response;
        try (HttpWorkTimer timer = new HttpWorkTimer(call.caller())) {
            timer.run(() -> reading.accept(records));
            // A shipper sends an empty body for an empty line, and would repeat it for ever.
            if (records.size() == 0 && !records.skipsRefused()) {
                throw RestErrorException.invalid("the body has no records");
            }
            encode(call, records, timer);
            RestRecordCheck passed = validator.validate(call.caller(), records, partition, timer);
            timer.run(() -> trace.addTo(records, passed::stillFits));
            response = writer.write(call, records);
        }
        // After a failure the request is repeated, and its records would be counted twice.
        if (response.failure().isEmpty()) {
            skipped.count(call.name(), call.caller(), records.allRefusals());
        }
        return response;
    }

    /** The validation tells a topic's settings, and so needs the right that the write itself is checked for later. */
    private static void authorize(RestRequestContext call) {
        call.services().admit(call.caller(), LogServiceGrpc.getPublishBatchMethod());
        if (!call.caller().may(Operation.WRITE, Resource.topic(call.name()))) {
            call.caller().authorizeWrite(call.name()).ifPresent(RequestFailedException::raise);
        }
    }

    private void encode(RestRequestContext call, RestProduceRecords records, HttpWorkTimer timer) {
        RestParameters given = call.parameters();
        String typeName = given.text("message_type").orElse("");
        if (!typeName.isEmpty() && given.text("schema").isEmpty()) {
            throw RestErrorException.invalid("message_type is only used with schema");
        }
        Optional<RestSchemaEncoders.Encoder> keys =
                given.text("key_schema").map(schema -> encoders.of(call.caller(), schema, ""));
        Optional<RestSchemaEncoders.Encoder> values =
                given.text("schema").map(schema -> encoders.of(call.caller(), schema, typeName));
        if (keys.isPresent() || values.isPresent()) {
            timer.run(() -> {
                int largestKey = keys.isPresent() ? refuseLarge(records, "key", NewRecord::getKey) : 0;
                int largestValue = values.isPresent() ? refuseLarge(records, "value", NewRecord::getValue) : 0;
                call.memory().accept(HEAP_PER_JSON_BYTE * Math.max(largestKey, largestValue));
                // The memory above does not cover a larger key.
                given.bytes("key")
                        .filter(key -> key.size() <= largestKey)
                        .ifPresent(key -> keys.ifPresent(encoder -> checkSharedKey(key, encoder)));
                for (int index : records.accepted()) {
                    try {
                        records.replace(index, encoded(records.get(index), keys, values));
                    } catch (IOException misfit) {
                        records.refuse(index, new Failure(ErrorCode.INVALID_REQUEST, misfit.getMessage()));
                    }
                }
            });
        }
    }

    /** Skipping the records for a fault of the address would drop all records of a sender. */
    private static void checkSharedKey(ByteString key, RestSchemaEncoders.Encoder encoder) {
        try {
            encoded("key", key, encoder);
        } catch (IOException misfit) {
            throw new RequestFailedException(
                    new Failure(ErrorCode.INVALID_REQUEST, "the address is wrong: " + misfit.getMessage()), misfit);
        }
    }

    /** Refuses the records in which this part is too large to encode. Returns its largest size in the others. */
    private static int refuseLarge(RestProduceRecords records, String part, Function<NewRecord, ByteString> json) {
        int largest = 0;
        for (int index : records.accepted()) {
            int size = json.apply(records.get(index).getRecord()).size();
            if (size > ENCODED_JSON_BYTES_MAX) {
                String why = "its " + part + " has " + size + " bytes, and a schema encodes at most "
                        + ENCODED_JSON_BYTES_MAX;
                records.refuse(index, new Failure(ErrorCode.RECORD_TOO_LARGE, why));
            } else {
                largest = Math.max(largest, size);
            }
        }
        return largest;
    }

    /** A missing key and a tombstone stay as they are. */
    private static PublishOneRequest encoded(
            PublishOneRequest plain,
            Optional<RestSchemaEncoders.Encoder> keys,
            Optional<RestSchemaEncoders.Encoder> values)
            throws IOException {
        NewRecord.Builder record = plain.getRecord().toBuilder();
        if (keys.isPresent() && record.hasKey()) {
            record.setKey(encoded("key", record.getKey(), keys.get()));
        }
        if (values.isPresent() && record.hasValue()) {
            record.setValue(encoded("value", record.getValue(), values.get()));
        }
        return plain.toBuilder().setRecord(record).build();
    }

    private static ByteString encoded(String part, ByteString json, RestSchemaEncoders.Encoder encoder)
            throws IOException {
        if (!json.isValidUtf8()) {
            throw new IOException("its " + part + " is not UTF-8 text");
        }
        try {
            return UnsafeByteOperations.unsafeWrap(encoder.encode(json.toStringUtf8()));
        } catch (IOException misfit) {
            throw new IOException("its " + part + " " + misfit.getMessage(), misfit);
        }
    }
}
