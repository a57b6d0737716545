package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.WebResponse;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import java.io.IOException;
import java.util.List;

/** A failure as the REST API reports it: an HTTP status, and a JSON body with advice for users of HTTP. */
public record RestErrorException(Failure failure) implements FailedResult {
    /** The detail with the position of a refused record in its request, counted from 0. */
    static final String RECORD = "record";

    private static final List<String> NUMBER_FIELDS = List.of(
            RECORD, Failure.DAMAGED_OFFSET, Failure.DAMAGED_END_OFFSET, Failure.LOG_START_OFFSET, Failure.END_OFFSET);

    public static RequestFailedException invalid(String message) {
        return new RequestFailedException(ErrorCode.INVALID_REQUEST, message);
    }

    int status() {
        return HttpFailures.ownStatus(failure).orElseGet(() -> switch (code()) {
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_GROUP, UNKNOWN_SCHEMA -> 404;
            case LEASE_LOST, TOPIC_READ_ONLY, OUT_OF_ORDER_SEQUENCE -> 409;
            case RECORD_TOO_LARGE -> 413;
            case INTERNAL, RECORDS_DAMAGED -> 500;
            default -> HttpFailures.status(failure);
        });
    }

    @Override
    public String message() {
        return switch (failure.remedy()) {
            // Each request has a stream of its own, and another producer's name would write duplicates.
            case RESEND_RECORDS ->
                NamedProducerFailureTracker.advise(failure, "repeat the same request once the cause is gone")
                        .message();
            case NONE, START_BROKER, PROVIDE_CREDENTIALS -> HttpFailures.message(failure);
        };
    }

    void writeFields(JsonGenerator json) throws IOException {
        writeCode(json);
        json.writeStringField("message", message());
        if (failure.remedy() != Failure.Remedy.NONE) {
            json.writeStringField("reason", failure.reason());
            json.writeStringField("remedy", failure.remedy().wireName());
        }
        if (!failure.limit().isEmpty()) {
            json.writeStringField("limit", failure.limit());
        }
        for (String name : NUMBER_FIELDS) {
            if (failure.details().containsKey(name)) {
                json.writeNumberField(name, Long.parseLong(failure.details().get(name)));
            }
        }
    }

    /** The number is as in Confluent's proxy for an unknown topic and partition. The name is Lograft's. */
    void writeCode(JsonGenerator json) throws IOException {
        int detail = code() == ErrorCode.UNKNOWN_TOPIC ? 1 : code() == ErrorCode.UNKNOWN_PARTITION ? 2 : 0;
        json.writeNumberField("error_code", status() * 100 + detail);
        json.writeStringField("error", code().name());
    }

    WebResponse response() {
        WebResponse response = JsonBodies.response(status(), json -> {
            json.writeStartObject();
            writeFields(json);
            json.writeEndObject();
        });
        return response.withChallenge();
    }
}
