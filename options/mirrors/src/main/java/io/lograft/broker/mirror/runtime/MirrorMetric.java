package io.lograft.broker.mirror.runtime;

import io.lograft.broker.metrics.MetricDefinition;
import java.util.List;

/** The metrics of mirrors. */
public enum MirrorMetric implements MetricDefinition {
    LAG_TIME(
            Type.GAUGE,
            "lograft_mirror_lag_seconds",
            "The time since the partitions that this broker leads last had all records of the source. It also grows while the source does not answer, and while the mirror is paused.",
            "mirror"),
    LAG_RECORDS(
            Type.GAUGE,
            "lograft_mirror_lag_records",
            "Offsets that the source had when it last answered, and that the partitions which this broker leads lack.",
            "mirror"),
    SYNC_AGE(
            Type.GAUGE,
            "lograft_mirror_sync_age_seconds",
            "The age of what a running mirror copies besides records. The part is offsets (of groups and queues), topics, or access. One broker reports it.",
            "mirror",
            "part"),
    FAILURES(
            Type.GAUGE,
            "lograft_mirror_failed_partitions",
            "Partitions that this broker leads and that are not copied any further.",
            "mirror"),
    UNCOPIED_TOPICS(
            Type.GAUGE,
            "lograft_mirror_uncopied_topics",
            "Topics of the source that a running mirror selects, but cannot copy. One broker reports it.",
            "mirror");

    private final Type type;
    private final String baseName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    MirrorMetric(Type type, String baseName, String description, String... labels) {
        this.type = type;
        this.baseName = baseName;
        this.description = description;
        this.labels = List.of(labels);
    }

    @Override
    public Section section() {
        return Section.MIRRORS;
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
