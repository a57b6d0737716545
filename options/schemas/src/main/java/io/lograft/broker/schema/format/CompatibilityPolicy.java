package io.lograft.broker.schema.format;

/**
 * How strictly the schema registry checks compatibility: Confluent's {@code compatibilityPolicy}. It affects only JSON
 * Schema.
 */
public enum CompatibilityPolicy {
    STRICT,

    /** Properties may be added and removed whether an object is open or closed, and an object may be closed. */
    LENIENT
}
