package io.lograft.broker.http;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP response. The broker's HTTP server adds the length and date headers, and leaves the body out for HEAD.
 *
 * @param onEnd runs once on a network loop, when the response is sent or its connection is closed
 */
public record WebResponse(int status, Map<String, String> headers, String body, Runnable onEnd) {

    public static WebResponse of(int status, String contentType, String body) {
        return new WebResponse(status, Map.of("Content-Type", contentType), body, () -> {});
    }

    /** Returns a plain-text response of one line. */
    public static WebResponse line(int status, String text) {
        return of(status, "text/plain; charset=utf-8", text + "\n");
    }

    public static WebResponse refusal(RequestFailedException refused) {
        return refusal(refused.refusal().code(), refused.getMessage());
    }

    /** Returns an error response with the HTTP status that matches the code. */
    public static WebResponse refusal(ErrorCode code, String message) {
        if (code == ErrorCode.UNAUTHENTICATED) {
            return line(401, message);
        }
        if (code.isDenial()) {
            return line(403, message);
        }
        return line(code.isRetriable() ? 503 : 400, message);
    }

    public WebResponse with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new WebResponse(status, more, body, onEnd);
    }
}
