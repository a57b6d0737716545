package io.lograft.broker.rest;

import java.util.Set;

/** The endpoints of the REST API, each with its HTTP method, path and query parameters. Pure. */
enum RestApiRoute {
    ROOT("Root", "GET", "/", ""),
    DESCRIBE_API("DescribeApi", "GET", "/openapi.json", ""),
    LIST_TOPICS("ListTopics", "GET", "/topics", ""),
    DESCRIBE_TOPIC("DescribeTopic", "GET", "/topics/{topic}", ""),
    WRITE_BATCH("WriteBatch", "POST", "/topics/{topic}", RestWriteEndpoints.PARAMETERS),
    WRITE_BODY(
            "WriteBody",
            "POST",
            "/topics/{topic}/records",
            "key partition header keep_header timestamp deliver_at split " + RestWriteEndpoints.PARAMETERS),
    LIST_PARTITIONS("ListPartitions", "GET", "/topics/{topic}/partitions", ""),
    DESCRIBE_PARTITION("DescribePartition", "GET", "/topics/{topic}/partitions/{partition}", ""),
    WRITE_PARTITION_BATCH(
            "WritePartitionBatch", "POST", "/topics/{topic}/partitions/{partition}", RestWriteEndpoints.PARAMETERS),
    DESCRIBE_OFFSETS("DescribeOffsets", "GET", "/topics/{topic}/partitions/{partition}/offsets", ""),
    READ(
            "Read",
            "GET",
            "/topics/{topic}/partitions/{partition}/records",
            "offset timeout max_bytes max_records format"),
    RECEIVE("Receive", "POST", "/queues/{queue}/receive", "topic timeout format"),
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

    /** Returns true for the route of webhooks, whose senders add parameters of their own to the address. */
    boolean ignoresForeignParameters() {
        return this == WRITE_BODY;
    }
}
