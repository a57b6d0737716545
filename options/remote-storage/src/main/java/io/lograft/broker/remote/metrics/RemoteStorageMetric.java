package io.lograft.broker.remote.metrics;

import io.lograft.broker.metrics.MetricDefinition;
import java.util.List;

/** The metrics of remote storage, backups and restores. */
public enum RemoteStorageMetric implements MetricDefinition {
    UPLOAD_LAG(
            Type.GAUGE,
            "lograft_remote_upload_lag_seconds",
            "The longest time for which an upload of a partition that this broker leads has been overdue."),
    BACKUP_LAG(
            Type.GAUGE,
            "lograft_remote_backup_lag_seconds",
            "The longest time for which this broker has tried to back up a change of the metadata or of offsets."),
    RESTORE_POINT_AGE(
            Type.GAUGE,
            "lograft_restore_point_age_seconds",
            "The age of the newest restore point. It is 0 except on the broker that takes them."),
    CLUSTER_TASK_LAG(
            Type.GAUGE,
            "lograft_cluster_task_lag_seconds",
            "For how long a task that one broker runs for the cluster has had unfinished work: metadata_backup,"
                    + " schema_backup, restore_point, bucket_lease, deleted_topic_purge, takeover_cleanup,"
                    + " restore_verification or abandoned_restore."
                    + " It is 0 on the other brokers. For restore_verification it covers only the present step.",
            "task"),
    RESTORE_POINT_DELAY(
            Type.GAUGE,
            "lograft_restore_point_delay_seconds",
            "For how long the next restore point has been under way, by what it waits for now: controller, coordinator, leader,"
                    + " transaction, upload, schemas, store or restore.",
            "cause"),
    REQUESTS(
            Type.COUNTER,
            "lograft_remote_requests",
            "Requests to remote storage. The operations are put, get, list and delete.",
            "operation"),
    FAILURES(Type.COUNTER, "lograft_remote_failures", "Requests to remote storage that failed.", "operation"),
    REQUEST_TIME(
            Type.HISTOGRAM,
            "lograft_remote_request_seconds",
            "The time of one request to remote storage, whether it succeeds or fails.",
            "operation"),
    UPLOADED_BYTES(Type.COUNTER, "lograft_remote_uploaded_bytes", "Bytes written to remote storage."),
    DOWNLOADED_BYTES(Type.COUNTER, "lograft_remote_downloaded_bytes", "Bytes read from remote storage."),
    DOWNLOAD_THROTTLE(
            Type.COUNTER,
            "lograft_remote_download_throttle_seconds",
            "The time for which downloads were delayed by remote.log.manager.fetch.max.bytes.per.second."),
    STORED_BYTES(
            Type.GAUGE,
            "lograft_remote_stored_bytes",
            "The size of the records in remote storage, of the partitions that this broker leads."),
    DELETED_TOPICS_WAITING(
            Type.GAUGE,
            "lograft_remote_deleted_topics_waiting",
            "The cluster's deleted topics whose logs stay on the brokers until their last records are uploaded."),
    CACHE_BYTES(Type.GAUGE, "lograft_remote_cache_bytes", "The heap that downloads for readers take.");

    private final Type type;
    private final String baseName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    RemoteStorageMetric(Type type, String baseName, String description, String... labels) {
        this.type = type;
        this.baseName = baseName;
        this.description = description;
        this.labels = List.of(labels);
    }

    @Override
    public Section section() {
        return Section.REMOTE;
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
