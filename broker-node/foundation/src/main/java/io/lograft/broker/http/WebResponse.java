package io.lograft.broker.http;

import com.google.protobuf.ByteString;
import io.lograft.model.Failure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP response. The broker's HTTP server adds the length and date headers, and leaves the body out for HEAD.
 *
 * @param failure what the response reports, for the metrics; empty for a success
 * @param onEnd runs once on a network loop, when the response is sent or its connection is closed
 */
public record WebResponse(
        int status, Map<String, String> headers, ByteString content, Optional<Failure> failure, Runnable onEnd) {

    public static WebResponse of(int status, String contentType, String body) {
        return of(status, contentType, ByteString.copyFromUtf8(body));
    }

    public static WebResponse of(int status, String contentType, ByteString content) {
        return new WebResponse(status, Map.of("Content-Type", contentType), content, Optional.empty(), () -> {});
    }

    /** The content, read as UTF-8. */
    public String body() {
        return content.toStringUtf8();
    }

    /** Returns a plain-text response of one line. */
    public static WebResponse line(int status, String text) {
        return of(status, "text/plain; charset=utf-8", text + "\n");
    }

    /** Returns a failure as one line of text, with the status that matches it. */
    public static WebResponse refusal(Failure failure) {
        return line(HttpFailures.status(failure), HttpFailures.message(failure));
    }

    public WebResponse with(String header, String value) {
        return with(Map.of(header, value));
    }

    WebResponse with(Map<String, String> added) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.putAll(added);
        return new WebResponse(status, more, content, failure, onEnd);
    }

    /** Asks for a password if the status is 401. Some clients send theirs only then. */
    public WebResponse withChallenge() {
        return status == 401 ? with("WWW-Authenticate", "Basic realm=\"Lograft\", charset=\"UTF-8\"") : this;
    }

    /** Marks this response as the report of a failure, and adds the failure's headers. */
    public WebResponse reporting(Failure reported) {
        return new WebResponse(status, headers, content, Optional.of(reported), onEnd)
                .with(HttpFailures.headers(reported));
    }

    WebResponse endingWith(Runnable action) {
        return new WebResponse(status, headers, content, failure, action);
    }
}
