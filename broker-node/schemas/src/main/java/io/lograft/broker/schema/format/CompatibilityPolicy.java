package io.lograft.broker.schema.format;

/** Confluent's {@code compatibilityPolicy}. It matters only for JSON Schema. */
public enum CompatibilityPolicy {
    STRICT,

    /** Properties may be added and removed whether an object is open or closed, and an object may be closed. */
    LENIENT
}
