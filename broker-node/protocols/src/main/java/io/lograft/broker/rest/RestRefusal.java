package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.http.WebResponse;
import io.lograft.model.ErrorCode;
import java.io.IOException;

/** Ends a request with another status than 200. It has no stack trace, as strangers can cause any number. */
final class RestRefusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final ErrorCode code;

    RestRefusal(int status, ErrorCode code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    /** With the status that says the same as the code. Shippers repeat a request after 503, and not after 400. */
    static RestRefusal of(ErrorCode code, String message) {
        int status = switch (code) {
            case UNAUTHENTICATED -> 401;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION, UNKNOWN_GROUP -> 404;
            case LEASE_LOST, TOPIC_READ_ONLY, OUT_OF_ORDER_SEQUENCE -> 409;
            case RECORD_TOO_LARGE -> 413;
            case INTERNAL -> 500;
            default -> code.isDenial() ? 403 : code.isRetriable() ? 503 : 400;
        };
        return new RestRefusal(status, code, message);
    }

    static RestRefusal invalid(String message) {
        return of(ErrorCode.INVALID_REQUEST, message);
    }

    int status() {
        return status;
    }

    ErrorCode code() {
        return code;
    }

    void writeFields(JsonGenerator json) throws IOException {
        writeCode(json);
        json.writeStringField("message", getMessage());
    }

    /** The number is as in Confluent's proxy for an unknown topic and partition. The name is Lograft's. */
    void writeCode(JsonGenerator json) throws IOException {
        int detail = code == ErrorCode.UNKNOWN_TOPIC ? 1 : code == ErrorCode.UNKNOWN_PARTITION ? 2 : 0;
        json.writeNumberField("error_code", status * 100 + detail);
        json.writeStringField("error", code.name());
    }

    WebResponse response() {
        WebResponse response = JsonBodies.response(status, json -> {
            json.writeStartObject();
            writeFields(json);
            json.writeEndObject();
        });
        return status == 401
                ? response.with("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"")
                : response;
    }
}
