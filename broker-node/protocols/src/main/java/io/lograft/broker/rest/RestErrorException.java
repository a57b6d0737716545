package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.WebResponse;
import io.lograft.client.core.produce.NamedProducerFailureTracker;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import java.io.IOException;
import java.util.List;

/** A failure as the REST API reports it: an HTTP status, and a JSON body with advice for users of HTTP. */
record RestErrorException(Failure failure) implements FailedResult {
    /** The detail with a status that the error code does not imply. */
    private static final String STATUS = "http_status";

    RestErrorException(int status, ErrorCode code, String message) {
        this(new Failure(code, message).withDetail(STATUS, status));
    }

    /** Returns the exception that ends a request with this status. */
    static RequestFailedException withStatus(int status, ErrorCode code, String message) {
        return new RequestFailedException(new RestErrorException(status, code, message).failure());
    }

    static RequestFailedException invalid(String message) {
        return new RequestFailedException(ErrorCode.INVALID_REQUEST, message);
    }

    int status() {
        return failure.detail(STATUS).map(Integer::parseInt).orElseGet(() -> statusOf(code()));
    }

    /** Log shippers repeat a request after 503, and not after 400. */
    private static int statusOf(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED -> 401;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_GROUP -> 404;
            case LEASE_LOST, TOPIC_READ_ONLY, OUT_OF_ORDER_SEQUENCE -> 409;
            case RECORD_TOO_LARGE -> 413;
            case INTERNAL, RECORDS_DAMAGED -> 500;
            default -> code.isDenial() ? 403 : code.isRetriable() ? 503 : 400;
        };
    }

    @Override
    public String message() {
        return switch (failure.remedy()) {
            // Each request has a stream of its own, and another producer's name would write duplicates.
            case RESEND_RECORDS ->
                NamedProducerFailureTracker.advise(failure, "repeat the same request once the cause is gone")
                        .message();
            case PROVIDE_CREDENTIALS -> failure.reason() + "; send an Authorization header over HTTPS";
            case NONE, START_BROKER -> failure.message();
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
        for (String name : List.of(Failure.DAMAGED_OFFSET, Failure.DAMAGED_END_OFFSET)) {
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
        return status() == 401
                ? response.with("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"")
                : response;
    }
}
