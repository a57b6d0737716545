package io.lograft.broker.schema;

import io.lograft.broker.metrics.MetricDefinition;
import java.util.List;

/** The metrics of the schema registry, and of the validation of records. */
public enum SchemaMetric implements MetricDefinition {
    SCHEMAS(Type.GAUGE, "lograft_schemas", "Schemas that have an id."),
    SCHEMA_VERSIONS(Type.GAUGE, "lograft_schema_versions", "Versions of all subjects, with the softly deleted ones."),
    SCHEMA_BYTES(Type.GAUGE, "lograft_schema_registry_bytes", "The registry's size, whose limit is 64 MiB."),
    SCHEMA_CHANGES(
            Type.COUNTER,
            "lograft_schema_changes",
            "Registrations, deletions, imports and changes of settings through this broker."),
    REFUSED_SCHEMAS(
            Type.COUNTER,
            "lograft_refused_schemas",
            "Registrations that this broker has refused as invalid or incompatible."),
    INVALID_RECORDS(
            Type.COUNTER,
            "lograft_schema_invalid_records",
            "Records that failed schema validation. The outcome is refused or written. A record that is sent again counts again.",
            "topic",
            "user",
            "client_id",
            "outcome");

    private final Type type;
    private final String baseName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    SchemaMetric(Type type, String baseName, String description, String... labels) {
        this.type = type;
        this.baseName = baseName;
        this.description = description;
        this.labels = List.of(labels);
    }

    @Override
    public Section section() {
        return Section.SCHEMAS;
    }

    @Override
    public Type type() {
        return type;
    }

    @Override
    public String baseName() {
        return baseName;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public List<String> labels() {
        return labels;
    }
}
