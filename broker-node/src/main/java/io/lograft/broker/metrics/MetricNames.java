package io.lograft.broker.metrics;

/** The names of our metrics, as in the text format of Prometheus; the unit is the last word. */
public final class MetricNames {
    public static final String PRODUCED_RECORDS = "lograft_produced_records";
    public static final String PRODUCED_BYTES = "lograft_produced_bytes";
    public static final String PRODUCE_REFUSED = "lograft_produce_refused_batches";
    /** The same by reason, an error code. */
    public static final String REFUSED_BY_REASON = "lograft_refused_batches";

    public static final String REPLICATED_BYTES = "lograft_replicated_bytes";
    public static final String FETCHED_BYTES = "lograft_fetched_bytes";
    public static final String DELETED_SEGMENTS = "lograft_log_deleted_segments";
    public static final String DELETED_BYTES = "lograft_log_deleted_bytes";
    public static final String LOG_BYTES = "lograft_log_size_bytes";
    public static final String IS_CLOCK_SOUND = "lograft_is_clock_sound";
    public static final String APPEND_TIME = "lograft_append_seconds";
    public static final String FLUSH_TIME = "lograft_flush_seconds";
    public static final String COMMIT_TIME = "lograft_commit_seconds";
    public static final String UNDER_REPLICATED = "lograft_under_replicated_partitions";
    public static final String OFFLINE = "lograft_offline_partitions";
    public static final String BELOW_MINIMUM = "lograft_below_minimum_partitions";
    public static final String OFFLINE_DIRECTORIES = "lograft_offline_log_directories";
    public static final String FULL_DIRECTORIES = "lograft_full_log_directories";
    public static final String DIRECTORY_FREE_BYTES = "lograft_log_directory_free_bytes";
    public static final String DIRECTORY_DISK_BYTES = "lograft_log_directory_disk_bytes";
    public static final String LEADERS = "lograft_leader_partitions";
    public static final String REPLICAS = "lograft_replica_partitions";
    public static final String METADATA_INDEX = "lograft_metadata_index";
    public static final String IS_CONTROLLER = "lograft_is_controller";
    public static final String IS_FENCED = "lograft_is_fenced";

    public static final String UNCLEAN_ELECTIONS = "lograft_unclean_leader_elections";
    public static final String UNCLEAN = "lograft_unclean_partitions";
    public static final String STALLED_VOTERS = "lograft_stalled_voters";
    public static final String SILENT_VOTERS = "lograft_silent_voters";
    public static final String MISSING_VOTERS = "lograft_missing_voters";
    public static final String UNREACHABLE_LEADERS = "lograft_unreachable_leaders";
    public static final String IS_WITHOUT_ITS_VOTE = "lograft_is_without_its_vote";

    public static final String COMPACTION_DIRTY_RATIO = "lograft_compaction_dirty_ratio";
    public static final String COMPACTION_LAG = "lograft_compaction_lag_seconds";
    public static final String COMPACTION_SET_ASIDE = "lograft_compaction_set_aside_partitions";
    public static final String COMPACTION_LAST_RUN = "lograft_compaction_last_run_seconds";
    public static final String COMPACTION_RUNS = "lograft_compaction_runs";
    public static final String COMPACTION_FAILURES = "lograft_compaction_failures";
    public static final String COMPACTION_BYTES_READ = "lograft_compaction_read_bytes";
    public static final String COMPACTION_BYTES_WRITTEN = "lograft_compaction_written_bytes";
    public static final String COMPACTION_RECORDS_READ = "lograft_compaction_read_records";
    public static final String COMPACTION_RECORDS_KEPT = "lograft_compaction_kept_records";

    public static final String VERSION = "lograft_version";
    public static final String METADATA_VERSION = "lograft_metadata_version";
    public static final String BROKERS_NOT_LIVE = "lograft_brokers_not_live";
    public static final String OLDEST_PROBLEM = "lograft_oldest_problem_seconds";
    public static final String GROUP_MEMBERS = "lograft_group_members";
    public static final String GROUP_LAG_RECORDS = "lograft_group_lag_records";
    public static final String GROUP_LAG_TIME = "lograft_group_lag_seconds";
    public static final String TOPIC_RECORDS = "lograft_topic_produced_records";
    public static final String TOPIC_PRODUCED = "lograft_topic_produced_bytes";
    public static final String TOPIC_FETCHED = "lograft_topic_fetched_bytes";
    public static final String TOPIC_BYTES = "lograft_topic_size_bytes";
    public static final String CONNECTIONS = "lograft_connections";
    public static final String CONNECTIONS_LIMIT = "lograft_connections_limit";
    public static final String LIMIT_REFUSALS = "lograft_limit_refusals";
    public static final String FAILED_LOGINS = "lograft_failed_logins";
    public static final String DENIALS = "lograft_denials";
    public static final String THROTTLED_TIME = "lograft_throttled_seconds";
    public static final String RELOAD_FAILURES = "lograft_certificate_reload_failures";
    public static final String CERTIFICATE_LIFE = "lograft_certificate_expiry_seconds";

    private MetricNames() {}
}
