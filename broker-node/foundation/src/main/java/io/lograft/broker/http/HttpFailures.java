package io.lograft.broker.http;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Maps failures to HTTP statuses, and lets a failure carry a status and headers of its own. Pure. */
public final class HttpFailures {
    private static final String STATUS = "http_status";
    private static final String HEADER_PREFIX = "http_header:";

    private HttpFailures() {}

    /** Returns the exception that ends a request with this status. */
    public static RequestFailedException refusal(int status, String message) {
        return new RequestFailedException(of(status, message));
    }

    /** Returns the failure of an invalid request that has this status. */
    public static Failure of(int status, String message) {
        return withStatus(new Failure(ErrorCode.INVALID_REQUEST, message), status);
    }

    public static Failure withStatus(Failure failure, int status) {
        return failure.withDetail(STATUS, status);
    }

    public static Failure withHeader(Failure failure, String name, Object value) {
        return failure.withDetail(HEADER_PREFIX + name, value);
    }

    /** Returns the status that was set with {@link #withStatus}. */
    public static Optional<Integer> ownStatus(Failure failure) {
        return failure.detail(STATUS).map(Integer::parseInt);
    }

    /** Returns the failure's own status, or else the one that its code has in every API. */
    public static int status(Failure failure) {
        ErrorCode code = failure.code();
        int ofCode = code == ErrorCode.UNAUTHENTICATED ? 401 : code.isDenial() ? 403 : code.isRetriable() ? 503 : 400;
        return ownStatus(failure).orElse(ofCode);
    }

    /** Returns the message with advice for a user of HTTP, who has no options of the command line. */
    public static String message(Failure failure) {
        return failure.remedy() == Failure.Remedy.PROVIDE_CREDENTIALS
                ? failure.reason() + "; send an Authorization header over HTTPS"
                : failure.message();
    }

    static Map<String, String> headers(Failure failure) {
        return failure.details().entrySet().stream()
                .filter(detail -> detail.getKey().startsWith(HEADER_PREFIX))
                .collect(Collectors.toMap(
                        detail -> detail.getKey().substring(HEADER_PREFIX.length()), Map.Entry::getValue));
    }
}
