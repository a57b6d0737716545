package io.lograft.broker.metrics;

import java.util.List;

/**
 * Defines the metrics of a broker's core, except for the standard ones of the JVM, the process and the gRPC server. The help text
 * in the scraped output and {@code docs/reference/metrics.md} are derived from these definitions. The last word of a
 * metric's name is its unit.
 */
public enum Metric implements MetricDefinition {
    OFFLINE(Section.CLUSTER, Type.GAUGE, "lograft_offline_partitions", "Partitions without a leader."),
    BELOW_MINIMUM(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_below_minimum_partitions",
            "Partitions that refuse writes with acks=all, because too few replicas are in sync."),
    UNDER_REPLICATED(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_under_replicated_partitions",
            "Partitions whose ISR lacks a replica."),
    UNCLEAN(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_unclean_partitions",
            "Partitions whose current leader was elected uncleanly."),
    IS_SICK(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_broker_is_sick",
            "1 for a live broker with a hung or slow disk, a blocked thread, a broken link or other slowness, and during its probation.",
            "broker_id"),
    BROKERS_NOT_LIVE(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_brokers_not_live",
            "Brokers that are down. A broker that shut down cleanly and holds no replicas is not counted."),
    MISSING_VOTERS(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_missing_voters",
            "Voters that the metadata quorum lacks, compared with metadata.voters."),
    DELETIONS_PAUSED(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_deletions_paused",
            "1 while retention and other deletions are paused, as after a restore of the metadata."),
    POLICY_VIOLATIONS(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_topics_violating_policy",
            "Topics that break a topic.policy.* setting."),
    UNREACHABLE_LEADERS(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_unreachable_leaders",
            "Brokers that lead partitions and have no Kafka address of their own, in a cluster that serves Kafka "
                    + "clients."),
    OLDEST_PROBLEM(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_oldest_problem_seconds",
            "The age of the oldest finding that makes the cluster unhealthy, or 0. The value never exceeds the broker's "
                    + "uptime."),
    FINDINGS(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_findings",
            "The findings that make `cluster health` fail, by their kind. All are 0 in a healthy cluster.",
            "kind"),
    METADATA_VERSION(Section.CLUSTER, Type.GAUGE, "lograft_metadata_version", "The cluster's metadata version."),
    METADATA_INDEX(
            Section.CLUSTER,
            Type.GAUGE,
            "lograft_metadata_index",
            "The index of the last metadata change that this broker has. A broker that is far behind"
                    + " the others is cut off from the controller."),
    VERSION(Section.BROKER, Type.GAUGE, "lograft_version", "Always 1. The label has the broker's version.", "version"),
    IS_CONTROLLER(Section.BROKER, Type.GAUGE, "lograft_is_controller", "1 while this broker is the controller."),
    IS_FENCED(Section.BROKER, Type.GAUGE, "lograft_is_fenced", "1 while this broker is fenced."),
    LEADERS(Section.BROKER, Type.GAUGE, "lograft_leader_partitions", "Partitions that this broker leads."),
    REPLICAS(Section.BROKER, Type.GAUGE, "lograft_replica_partitions", "Replicas that this broker holds."),
    UNCLEAN_ELECTIONS(
            Section.BROKER,
            Type.COUNTER,
            "lograft_unclean_leader_elections",
            "How often this broker became a leader by an unclean election."),
    BALANCE_MOVES(
            Section.BROKER,
            Type.GAUGE,
            "lograft_moving_partitions",
            "Partitions that are moving to other brokers. Only the controller counts them."),
    BALANCE_BYTES_LEFT(
            Section.BROKER,
            Type.GAUGE,
            "lograft_moves_remaining_bytes",
            "What the moving partitions still have to copy. Only the controller counts it."),
    HEALING_BLOCKED(
            Section.BROKER,
            Type.GAUGE,
            "lograft_healing_blocked_partitions",
            "Partitions that cannot be healed or decommissioned unless an operator acts. Only the controller counts them."),
    COPY_RATE(
            Section.BROKER,
            Type.GAUGE,
            "lograft_copy_rate_ratio",
            "The part of balance.copy.bytes.per.second that this broker may send and receive. It is below 1 while copies slow its commits down."),
    STALLED_VOTERS(Section.BROKER, Type.GAUGE, "lograft_stalled_voters", "Voters whose metadata log does not advance."),
    IS_WITHOUT_ITS_VOTE(
            Section.BROKER,
            Type.GAUGE,
            "lograft_is_without_its_vote",
            "1 while this broker cannot vote, for example because it lost its metadata directory, was"
                    + " removed as a voter, or is stalled. /healthz says why."),
    SILENT_VOTERS(
            Section.BROKER,
            Type.GAUGE,
            "lograft_silent_voters",
            "Voters that do not answer the controller although their brokers are live. Only the"
                    + " controller counts them. A hanging disk can cause that."),
    IS_CLOCK_SOUND(
            Section.BROKER,
            Type.GAUGE,
            "lograft_is_clock_sound",
            "0 while this broker cannot trust its clock. It deletes no records by age then."),
    PRODUCED_RECORDS(
            Section.RECORDS, Type.COUNTER, "lograft_produced_records", "Records that were appended for clients."),
    PRODUCED_BYTES(Section.RECORDS, Type.COUNTER, "lograft_produced_bytes", "Bytes that were appended for clients."),
    PRODUCE_REFUSED(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_produce_refused_batches",
            "Batches from clients that were refused."),
    REFUSED_BY_REASON(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_refused_batches",
            "Batches from clients that were refused, by error code.",
            "reason"),
    FETCHED_BYTES(Section.RECORDS, Type.COUNTER, "lograft_fetched_bytes", "Bytes that were sent to consumers."),
    FOLLOWER_FETCHED_BYTES(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_follower_fetched_bytes",
            "The part of those bytes that this broker sent as a follower."),
    READ_CACHE_HITS(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_read_cache_hits",
            "Reads of older batches that the read cache served, because another consumer had just read them."),
    READ_CACHE_MISSES(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_read_cache_misses",
            "Reads for consumers that went to a segment file, and were verified."),
    READ_CACHE_LENT(
            Section.RECORDS,
            Type.GAUGE,
            "lograft_read_cache_lent_bytes",
            "The part of the read cache that is held by responses which have not been sent yet."),
    REPLICATED_BYTES(
            Section.RECORDS,
            Type.COUNTER,
            "lograft_replicated_bytes",
            "Bytes that this broker appended as a follower."),
    COMMIT_TIME(
            Section.RECORDS,
            Type.SUMMARY,
            "lograft_commit_seconds",
            "The time from a batch's arrival to its acknowledgement, with acks=all."),
    APPEND_TIME(
            Section.RECORDS,
            Type.SUMMARY,
            "lograft_append_seconds",
            "The time of one append to the write buffer or the page cache."),
    FLUSH_TIME(
            Section.RECORDS,
            Type.SUMMARY,
            "lograft_flush_seconds",
            "The time of one round of fsyncs of a partition, or of one fsync of a journal."),
    COMMIT_HISTOGRAM(
            Section.RECORDS,
            Type.HISTOGRAM,
            "lograft_commit_time_seconds",
            "The times of lograft_commit_seconds as a histogram, which adds up over brokers."),
    FLUSH_HISTOGRAM(
            Section.RECORDS,
            Type.HISTOGRAM,
            "lograft_flush_time_seconds",
            "The times of lograft_flush_seconds as a histogram, which adds up over brokers."),

    REQUESTS(
            Section.REQUESTS,
            Type.COUNTER,
            "lograft_requests",
            "Requests from clients. Each message of a gRPC stream counts.",
            "protocol",
            "request"),
    REQUEST_ERRORS(
            Section.REQUESTS,
            Type.COUNTER,
            "lograft_request_errors",
            "Kafka responses with an error, by their first error code, and gRPC calls and HTTP requests that failed.",
            "protocol",
            "request",
            "error"),
    SKIPPED_RECORDS(
            Section.REQUESTS,
            Type.COUNTER,
            "lograft_rest_skipped_records",
            "Records that rest:// requests with on_error=skip have left out. Their senders got a success.",
            "topic",
            "error"),
    REQUEST_TIME(
            Section.REQUESTS,
            Type.HISTOGRAM,
            "lograft_request_seconds",
            "The time from a request's arrival to its response. gRPC streams are not timed.",
            "protocol",
            "request"),

    CLIENT_REQUESTS(
            Section.CLIENTS, Type.COUNTER, "lograft_client_requests", "The client's requests.", "user", "client_id"),
    CLIENT_RECEIVED(
            Section.CLIENTS,
            Type.COUNTER,
            "lograft_client_received_bytes",
            "Bytes of the client's requests.",
            "user",
            "client_id"),
    CLIENT_SENT(
            Section.CLIENTS,
            Type.COUNTER,
            "lograft_client_sent_bytes",
            "Bytes of the responses to the client.",
            "user",
            "client_id"),
    CLIENT_THROTTLED(
            Section.CLIENTS,
            Type.COUNTER,
            "lograft_client_throttled_seconds",
            "The time for which the client was held back, or told to wait, because of a quota.",
            "user",
            "client_id"),
    CLIENT_CONNECTIONS(
            Section.CLIENTS,
            Type.GAUGE,
            "lograft_client_connections",
            "The client's open connections.",
            "user",
            "client_id"),

    TOPIC_RECORDS(
            Section.TOPICS,
            Type.COUNTER,
            "lograft_topic_produced_records",
            "Records that clients wrote at this broker.",
            "topic"),
    TOPIC_PRODUCED(
            Section.TOPICS,
            Type.COUNTER,
            "lograft_topic_produced_bytes",
            "Bytes that clients wrote at this broker.",
            "topic"),
    TOPIC_FETCHED(
            Section.TOPICS,
            Type.COUNTER,
            "lograft_topic_fetched_bytes",
            "Bytes that clients read at this broker.",
            "topic"),
    TOPIC_BYTES(
            Section.TOPICS,
            Type.GAUGE,
            "lograft_topic_size_bytes",
            "Bytes in this broker's replicas of the topic.",
            "topic"),
    GROUP_LAG_RECORDS(
            Section.GROUPS,
            Type.GAUGE,
            "lograft_group_lag_records",
            "Records after the committed offsets. Deleted records do not count.",
            "group",
            "topic"),
    GROUP_TOTAL_LAG_RECORDS(
            Section.GROUPS,
            Type.GAUGE,
            "lograft_group_total_lag_records",
            "The lag up to the high watermark, which also grows behind an open transaction.",
            "group",
            "topic"),
    GROUP_LAG_TIME(
            Section.GROUPS,
            Type.GAUGE,
            "lograft_group_lag_seconds",
            "The age of the oldest record after the committed offsets, by its timestamp.",
            "group",
            "topic"),
    GROUP_MEMBERS(Section.GROUPS, Type.GAUGE, "lograft_group_members", "The number of members.", "group"),
    OLDEST_TRANSACTION(
            Section.TRANSACTIONS,
            Type.GAUGE,
            "lograft_oldest_open_transaction_seconds",
            "The age of the oldest open transaction in the partitions that this broker leads, or 0."),
    OPEN_TRANSACTIONS(
            Section.TRANSACTIONS,
            Type.GAUGE,
            "lograft_open_transactions",
            "Transactions that are open in partitions that this broker leads. One transaction can count at several"
                    + " brokers."),
    HELD_BACK_RECORDS(
            Section.TRANSACTIONS,
            Type.GAUGE,
            "lograft_held_back_records",
            "Records between the last stable offset and the high watermark, in the partitions that this broker leads."),
    ENDED_TRANSACTIONS(
            Section.TRANSACTIONS,
            Type.COUNTER,
            "lograft_ended_transactions",
            "Transactions that ended at this coordinator. The producer asks for commit and abort. The other"
                    + " outcomes are aborts too: timeout, operator, fenced by a new producer with the same id, and"
                    + " deletion of a topic with remote storage.",
            "outcome"),
    RESOLVED_TRANSACTIONS(
            Section.TRANSACTIONS,
            Type.COUNTER,
            "lograft_resolved_transactions",
            "How often this broker, as a partition's leader, ended a transaction whose marker was lost."),
    DIRECTORY_FREE_BYTES(
            Section.DISKS,
            Type.GAUGE,
            "lograft_log_directory_free_bytes",
            "The free bytes of a log directory's disk.",
            "directory"),
    DIRECTORY_DISK_BYTES(
            Section.DISKS,
            Type.GAUGE,
            "lograft_log_directory_disk_bytes",
            "The total bytes of a log directory's disk.",
            "directory"),
    SCRUB_BYTES(
            Section.DISKS,
            Type.COUNTER,
            "lograft_scrub_verified_bytes",
            "Bytes that the scrub has read and found intact.",
            "directory"),
    SCRUB_FINDINGS(
            Section.DISKS,
            Type.COUNTER,
            "lograft_scrub_findings",
            "Damaged ranges of offsets that a start, a read, the cleaner or the scrub has found.",
            "directory"),
    SCRUB_PATCHES(
            Section.DISKS,
            Type.COUNTER,
            "lograft_scrub_patches",
            "Damaged ranges that were filled from another copy, or given up.",
            "directory"),
    SCRUB_DAMAGED(
            Section.DISKS,
            Type.GAUGE,
            "lograft_scrub_damaged_replicas",
            "Replicas with one or more damaged ranges that are not repaired yet.",
            "directory"),
    SCRUB_PASS_END(
            Section.DISKS,
            Type.GAUGE,
            "lograft_scrub_last_pass_timestamp_seconds",
            "When the scrub last finished a pass, or 0 before the first.",
            "directory"),
    OFFLINE_DIRECTORIES(
            Section.DISKS, Type.GAUGE, "lograft_offline_log_directories", "Log directories that cannot be used."),
    UNCLAIMED_LOGS(
            Section.DISKS,
            Type.GAUGE,
            "lograft_unclaimed_logs",
            "Logs that the metadata does not list, and that are kept for log.unclaimed.retention.ms."),
    DIRECTORY_OLDEST_OPERATION(
            Section.DISKS,
            Type.GAUGE,
            "lograft_log_directory_oldest_operation_seconds",
            "The age of the oldest running read, write or fsync in a log directory.",
            "directory"),
    DIRECTORY_FSYNC(
            Section.DISKS,
            Type.GAUGE,
            "lograft_log_directory_fsync_seconds",
            "The usual time of a log directory's fsyncs in the last seconds, or 0 if there were too few.",
            "directory"),
    FULL_DIRECTORIES(
            Section.DISKS,
            Type.GAUGE,
            "lograft_full_log_directories",
            "Log directories that refuse records until there is room."),
    LOG_BYTES(Section.DISKS, Type.GAUGE, "lograft_log_size_bytes", "Bytes in all logs of this broker."),
    LOG_SEGMENTS(Section.DISKS, Type.GAUGE, "lograft_log_segments", "Segments in all logs of this broker."),
    DELETED_SEGMENTS(
            Section.DISKS,
            Type.COUNTER,
            "lograft_log_deleted_segments",
            "Segments that were removed, by retention or on request."),
    DELETED_BYTES(
            Section.DISKS,
            Type.COUNTER,
            "lograft_log_deleted_bytes",
            "Bytes that were removed, by retention or on request."),
    JOURNAL_ROUNDS(
            Section.DISKS,
            Type.COUNTER,
            "lograft_journal_rounds",
            "Flushes of a partition that shared an fsync of the journal with others."),
    JOURNAL_BYTES(
            Section.DISKS,
            Type.COUNTER,
            "lograft_journal_bytes",
            "Bytes of batches that were written to the journal, besides their segments."),
    JOURNAL_DECLINED_ROUNDS(
            Section.DISKS,
            Type.COUNTER,
            "lograft_journal_declined_rounds",
            "Flushes of a partition that took an fsync of their own, because the journal had no room."),
    WRITE_BUFFERS(
            Section.DISKS,
            Type.GAUGE,
            "lograft_write_buffers",
            "Write buffers in use, in all log directories. Only a busy partition has one."),
    WRITE_BUFFER_REFUSALS(
            Section.DISKS,
            Type.COUNTER,
            "lograft_write_buffer_refusals",
            "Requests of busy partitions for a write buffer while all were in use. Each such partition asks once a second."),
    COMPACTION_DIRTY_RATIO(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_dirty_ratio",
            "The greatest share of a partition that waits for compaction."),
    COMPACTION_LAG(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_lag_seconds",
            "The age of the oldest record that waits for compaction."),
    COMPACTION_BACKLOG_BYTES(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_backlog_bytes",
            "The bytes that wait for compaction in the partitions that are due."),
    COMPACTION_BACKLOG_AGE(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_backlog_seconds",
            "The longest time for which a partition has been due, without its compaction being finished."),
    COMPACTION_SET_ASIDE(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_set_aside_partitions",
            "Partitions whose last compaction failed."),
    COMPACTION_LAST_RUN(
            Section.COMPACTION,
            Type.GAUGE,
            "lograft_compaction_last_run_seconds",
            "How long the last compaction took."),
    COMPACTION_RUNS(Section.COMPACTION, Type.COUNTER, "lograft_compaction_runs", "Compactions that finished."),
    COMPACTION_FAILURES(Section.COMPACTION, Type.COUNTER, "lograft_compaction_failures", "Compactions that failed."),
    COMPACTION_BYTES_READ(
            Section.COMPACTION, Type.COUNTER, "lograft_compaction_read_bytes", "Bytes that compactions read."),
    COMPACTION_BYTES_WRITTEN(
            Section.COMPACTION, Type.COUNTER, "lograft_compaction_written_bytes", "Bytes that compactions wrote."),
    COMPACTION_RECORDS_READ(
            Section.COMPACTION, Type.COUNTER, "lograft_compaction_read_records", "Records that compactions read."),
    COMPACTION_RECORDS_KEPT(
            Section.COMPACTION, Type.COUNTER, "lograft_compaction_kept_records", "Records that compactions kept."),
    CERTIFICATE_LIFE(
            Section.SECURITY,
            Type.GAUGE,
            "lograft_certificate_expiry_seconds",
            "The time until the broker's certificate or its CA expires. It is infinite if there is no "
                    + "certificate."),
    USER_CERTIFICATE_LIFE(
            Section.SECURITY,
            Type.GAUGE,
            "lograft_user_certificate_expiry_seconds",
            "The time until a user's certificate expires, if that is soon. It is infinite after a renewal. The first 200 such users are shown.",
            "user"),
    RELOAD_FAILURES(
            Section.SECURITY,
            Type.COUNTER,
            "lograft_certificate_reload_failures",
            "How often new certificate files could not be used."),
    FAILED_LOGINS(Section.SECURITY, Type.COUNTER, "lograft_failed_logins", "Logins that were refused."),
    RENEWED_STREAMS(
            Section.SECURITY,
            Type.COUNTER,
            "lograft_stream_credential_renewals",
            "How often an open gRPC stream has taken a new token, certificate or password."),
    PLAINTEXT_CONNECTIONS(
            Section.SECURITY,
            Type.GAUGE,
            "lograft_sasl_plaintext_connections",
            "The open connections of a user who has signed in without TLS. The first 200 such users are shown.",
            "user"),
    DENIALS(Section.SECURITY, Type.COUNTER, "lograft_denials", "Operations that were denied for lack of a permission."),
    THROTTLED_TIME(
            Section.SECURITY,
            Type.COUNTER,
            "lograft_throttled_seconds",
            "The time for which clients were held back, or told to wait, because of their quotas."),
    CONNECTIONS(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_connections",
            "Open connections. The kinds are client, broker, http, and new for one that has not signed in yet.",
            "kind"),
    CONNECTIONS_LIMIT(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_connections_limit",
            "How many connections of clients this broker accepts."),
    PRODUCER_STATES(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_producer_states",
            "The producers that this broker remembers, counted once for each replica that they wrote to."),
    PRODUCER_STATES_LIMIT(
            Section.LIMITS, Type.GAUGE, "lograft_producer_states_limit", "The value of `max.producer.states`."),
    GROUP_STATE_BYTES(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_coordinated_groups_bytes",
            "The estimated heap of the groups, members and offsets that this broker coordinates."),
    GROUP_STATE_LIMIT(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_coordinated_groups_limit_bytes",
            "The value of `max.group.state.bytes`."),
    HEAP_BUDGET_BYTES(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_heap_budget_bytes",
            "The estimated heap of each kind of state and of requests.",
            "use"),
    HEAP_BUDGET_LIMIT(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_heap_budget_limit_bytes",
            "The heap that state and requests may take together."),
    MEMORY_WAITS(
            Section.LIMITS,
            Type.COUNTER,
            "lograft_memory_waits",
            "Requests that had to wait for their part of the memory plan.",
            "use"),
    MEMORY_USED(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_memory_used_bytes",
            "The estimated size of each part of the memory plan, in the heap or outside it.",
            "use"),
    MEMORY_LIMIT(
            Section.LIMITS,
            Type.GAUGE,
            "lograft_memory_limit_bytes",
            "The limit of each part of the memory plan.",
            "use"),
    LIMIT_REFUSALS(
            Section.LIMITS,
            Type.COUNTER,
            "lograft_limit_refusals",
            "Connections and calls that a limit refused or ended.",
            "limit");

    private final Section section;
    private final Type type;
    private final String baseName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    Metric(Section section, Type type, String baseName, String description, String... labels) {
        this.section = section;
        this.type = type;
        this.baseName = baseName;
        this.description = description;
        this.labels = List.of(labels);
    }

    @Override
    public Section section() {
        return section;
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
