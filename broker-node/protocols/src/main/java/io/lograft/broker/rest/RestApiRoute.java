package io.lograft.broker.rest;

import io.lograft.broker.http.WebResponse;
import java.util.Set;

/**
 * One endpoint of the REST API.
 *
 * @param label the name in metrics and in the audit log
 * @param parameters the names of the allowed query parameters
 * @param ignoresForeignParameters true for the route of webhooks, whose senders add parameters of their own to the address
 */
public record RestApiRoute(
        String label,
        String method,
        String path,
        Set<String> parameters,
        boolean ignoresForeignParameters,
        Endpoint endpoint) {
    /** Serves a request on a thread that may block. */
    public interface Endpoint {
        WebResponse serve(RestRequestContext call);
    }

    /** Creates a GET route. The names of its parameters are separated by spaces. */
    static RestApiRoute get(String label, String path, String parameters, Endpoint endpoint) {
        return new RestApiRoute(label, "GET", path, names(parameters), false, endpoint);
    }

    /** Creates a POST route. The names of its parameters are separated by spaces. */
    public static RestApiRoute post(String label, String path, String parameters, Endpoint endpoint) {
        return new RestApiRoute(label, "POST", path, names(parameters), false, endpoint);
    }

    private static Set<String> names(String parameters) {
        return parameters.isEmpty() ? Set.of() : Set.of(parameters.split(" "));
    }

    RestApiRoute ignoringForeignParameters() {
        return new RestApiRoute(label, method, path, parameters, true, endpoint);
    }
}
