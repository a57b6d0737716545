package io.lograft.broker.http;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What differs among a broker's HTTP APIs in the steps that {@link HttpRequestChain} runs for all of them. A step refuses
 * a request by throwing {@link RequestFailedException}. Implementations are thread-safe.
 */
public interface HttpApi {
    /** Returns the label {@code protocol} of the request metrics. */
    String protocol();

    /**
     * Returns true for the API of records and queues. Its responses count against the memory for fetched records, and
     * its failures are logged and reported to the cluster's health checks.
     */
    default boolean carriesRecords() {
        return false;
    }

    /** Returns the part of the path that chooses the route. */
    default List<String> routedSegments(WebRequest request) {
        return request.segments();
    }

    /** Refuses a request that a web page must not make. See {@link RequestOrigin}. */
    default void checkOrigin(WebRequest request) {}

    /** Authenticates the sender. */
    Caller signIn(WebRequest request, String routeName);

    /** Translates an exception that is particular to this API. Empty means that the exception is a bug. */
    default Optional<Failure> failureOf(RuntimeException thrown) {
        return Optional.empty();
    }

    /** Returns the status and the body with which this API reports a failure. */
    WebResponse errorResponse(Failure failure);

    /** Returns the headers that this API adds to each response. */
    default Map<String, String> headers() {
        return Map.of();
    }
}
