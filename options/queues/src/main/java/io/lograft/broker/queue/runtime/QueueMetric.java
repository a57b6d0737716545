package io.lograft.broker.queue.runtime;

import io.lograft.broker.metrics.MetricDefinition;
import java.util.List;

/** The metrics of queues. Each broker reports the partitions that it leads. */
public enum QueueMetric implements MetricDefinition {
    RECORDS(
            Type.GAUGE,
            "lograft_queue_records",
            "A queue's unfinished records: ready, leased, waiting for a retry, delayed, behind an earlier record of their"
                    + " key, or dying until their dead letter is written.",
            "queue",
            "topic",
            "partition",
            "state"),
    OLDEST_RECORD(
            Type.GAUGE,
            "lograft_queue_oldest_record_seconds",
            "The age of a queue's oldest unfinished record, or 0. A delayed record counts from its due time.",
            "queue",
            "topic",
            "partition"),
    DEAD_RECORDS(
            Type.COUNTER,
            "lograft_queue_dead_records",
            "Records that were rejected or ran out of attempts.",
            "queue",
            "topic",
            "partition"),
    EXPIRED_RECORDS(
            Type.COUNTER,
            "lograft_queue_expired_records",
            "Records that retention or a deletion removed before the queue had finished them.",
            "queue",
            "topic",
            "partition"),
    UNREADABLE_DELAYS(
            Type.COUNTER,
            "lograft_queue_unreadable_delays",
            "Records that were not delayed because their header `lograft-deliver-at` is no time.",
            "queue",
            "topic",
            "partition");

    private final Type type;
    private final String baseName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    QueueMetric(Type type, String baseName, String description, String... labels) {
        this.type = type;
        this.baseName = baseName;
        this.description = description;
        this.labels = List.of(labels);
    }

    @Override
    public Section section() {
        return Section.QUEUES;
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
