package io.lograft.broker.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The endpoints of the REST API, each with its HTTP method, path and query parameters. Pure. */
enum RestApiRoute {
    DESCRIBE_API("DescribeApi", "GET", "/openapi.json", ""),
    LIST_TOPICS("ListTopics", "GET", "/topics", ""),
    WRITE_BATCH("WriteBatch", "POST", "/topics/{topic}", "producer sequence"),
    WRITE_BODY(
            "WriteBody",
            "POST",
            "/topics/{topic}/records",
            "key partition header timestamp deliver_at split producer sequence"),
    READ("Read", "GET", "/topics/{topic}/partitions/{partition}/records", "offset timeout max_bytes max_records"),
    RECEIVE("Receive", "POST", "/queues/{queue}/receive", "topic timeout"),
    SETTLE("Settle", "POST", "/queues/{queue}/settle", "receipt action pause_ms reason");

    private final String label;
    private final String method;
    private final String path;
    private final String parameters;

    RestApiRoute(String label, String method, String path, String parameters) {
        this.label = label;
        this.method = method;
        this.path = path;
        this.parameters = parameters;
    }

    /** The name in metrics and in the audit log. */
    String label() {
        return label;
    }

    String method() {
        return method;
    }

    String path() {
        return path;
    }

    /** Returns the names of the allowed query parameters. */
    Set<String> parameters() {
        return parameters.isEmpty() ? Set.of() : Set.of(parameters.split(" "));
    }

    /** Returns the values of the path variables, or empty if the path does not match. */
    Optional<List<String>> match(String rawPath) {
        String[] wanted = path.split("/", -1);
        String[] given = rawPath.split("/", -1);
        if (wanted.length != given.length) {
            return Optional.empty();
        }
        List<String> variables = new ArrayList<>();
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i].startsWith("{") && !given[i].isEmpty()) {
                variables.add(RestParameters.pathPart(given[i]));
            } else if (!wanted[i].equals(given[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
