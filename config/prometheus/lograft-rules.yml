# Alerts for Prometheus; docs/reference/alerts.md says what to do about each. They expect the brokers in a job whose name
# begins with "lograft", one for each cluster.
groups:
  - name: lograft
    rules:
      - alert: LograftPartitionOffline
        expr: max by (job) (lograft_offline_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader: neither reads nor writes are served"
      - alert: LograftWritesRefused
        expr: max by (job) (lograft_below_minimum_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions refuse records with acks=all"
      - alert: LograftNoController
        expr: sum by (job) (lograft_is_controller) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "no broker leads the metadata quorum"
      - alert: LograftClientsNotServed
        expr: >-
          max by (job, kind) (lograft_findings{kind=~"(writes|reads|groups|transactions|queues|requests)_failing|leader_not_serving|remote_object_lost|producers_refused|limit_refusing|broker_silent"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "clients are not served ({{ $labels.kind }}); lograft cluster health names the place"
      - alert: LograftLogDirectoryOffline
        expr: lograft_offline_log_directories > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use {{ $value }} of its log directories"
      - alert: LograftBrokerSick
        expr: max by (job, broker_id) (lograft_broker_is_sick) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "broker {{ $labels.broker_id }} has a hung or slow disk, a blocked thread or a broken link"
      - alert: LograftDiskAlmostFull
        expr: lograft_log_directory_free_bytes / lograft_log_directory_disk_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.directory }} at {{ $labels.instance }} is free"
      - alert: LograftUnderReplicated
        expr: max by (job) (lograft_under_replicated_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are under-replicated"
      - alert: LograftUncleanLeader
        expr: max by (job) (lograft_unclean_partitions) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have a leader that may lack acknowledged records"
      - alert: LograftReplicaDamaged
        expr: lograft_scrub_damaged_replicas > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have damaged ranges that are not repaired; lograft cluster health lists them"
      - alert: LograftCompactionBehind
        expr: lograft_compaction_backlog_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a partition on {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for its compaction to finish"
      - alert: LograftVoterStalled
        expr: max by (job) (lograft_stalled_voters) > 0 or max by (job) (lograft_silent_voters) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of the metadata quorum are stalled or do not answer"
      - alert: LograftVoterMissing
        expr: max by (job) (lograft_missing_voters) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the metadata quorum lacks {{ $value }} of its voters"
      - alert: LograftDeletionsPaused
        expr: max by (job) (lograft_deletions_paused) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "retention and other deletions are paused, so the disks fill"
      - alert: LograftHealingBlocked
        expr: max by (job) (lograft_healing_blocked_partitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions cannot be healed or decommissioned"
      - alert: LograftLeaderUnreachable
        expr: max by (job) (lograft_unreachable_leaders) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Kafka clients cannot reach {{ $value }} of the brokers that lead partitions"
      - alert: LograftCertificateExpiring
        expr: lograft_certificate_expiry_seconds < 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: LograftCertificateAboutToExpire
        expr: lograft_certificate_expiry_seconds < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: LograftUserCertificateExpiring
        expr: min by (job, user) (lograft_user_certificate_expiry_seconds) < 30 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the certificate of user {{ $labels.user }} expires in {{ $value | humanizeDuration }}"
      - alert: LograftClockWrong
        expr: lograft_is_clock_sound == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.instance }} is wrong"
      - alert: LograftBrokerDown
        expr: up{job=~"lograft.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: LograftDiskFull
        expr: lograft_full_log_directories > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a full disk under {{ $value }} of its log directories"
      - alert: LograftGroupBehind
        expr: max by (job, group, topic) (lograft_group_lag_seconds) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
      # With the default pauses a record fails for 14 minutes before it is dead. Raise the limit for queues with longer pauses.
      - alert: LograftQueueBehind
        expr: max by (job, queue, topic) (lograft_queue_oldest_record_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a record of queue {{ $labels.queue }} has waited in {{ $labels.topic }} for {{ $value | humanizeDuration }}"
      # Waiting for the quota is the client's problem, not the cluster's. But its owner should know.
      - alert: LograftClientThrottled
        expr: sum by (job, user, client_id) (rate(lograft_client_throttled_seconds_total[5m])) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "client {{ $labels.client_id }} of user {{ $labels.user }} is held back by its quota most of the time"
      - alert: LograftRequestsFailing
        expr: >-
          sum by (job, protocol, request) (rate(lograft_request_errors_total{request=~"Produce|Fetch|OffsetCommit|PublishOne|CommitOffsets"}[5m]))
          / sum by (job, protocol, request) (rate(lograft_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.request }} requests ({{ $labels.protocol }}) fail"
      - alert: LograftWritesSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(lograft_commit_time_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "one write in a hundred waits {{ $value | humanizeDuration }} or more for its acknowledgement"
      - alert: LograftMirrorBehind
        expr: max by (job, mirror) (lograft_mirror_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "mirror {{ $labels.mirror }} is {{ $value | humanizeDuration }} behind its source"

      - alert: LograftMirrorFailed
        expr: sum by (job, mirror) (lograft_mirror_failed_partitions) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "mirror {{ $labels.mirror }} no longer copies {{ $value }} partitions"

      - alert: LograftMirrorIncomplete
        expr: max by (job, mirror) (lograft_mirror_uncopied_topics) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "mirror {{ $labels.mirror }} cannot copy {{ $value }} of the topics that it selects"

      - alert: LograftMirrorStale
        expr: max by (job, mirror, part) (lograft_mirror_sync_age_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "mirror {{ $labels.mirror }} has not copied {{ $labels.part }} for {{ $value | humanizeDuration }}"

      # The local retention waits for uploads, so the disks fill meanwhile.
      - alert: LograftUploadsBehind
        expr: lograft_remote_upload_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the uploads of {{ $labels.instance }} to remote storage are {{ $value | humanizeDuration }} behind"

      # The value is the whole delay, so a point whose cause changes needs no "for".
      - alert: LograftRestorePointAgeing
        expr: lograft_restore_point_delay_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "the next restore point is {{ $value | humanizeDuration }} late, and waits for: {{ $labels.cause }}"

      # This covers reads and deletions too. Every store fails a request now and then.
      - alert: LograftRemoteStorageFailing
        expr: >-
          rate(lograft_remote_failures_total[10m]) / rate(lograft_remote_requests_total[10m]) > 0.1
          and increase(lograft_remote_failures_total[10m]) > 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.operation }} requests of {{ $labels.instance }} to remote storage fail"

      # Flink keeps a transaction open from one checkpoint to the next. Keep the limit above your longest checkpoint interval.
      - alert: LograftTransactionOpenTooLong
        expr: max by (job) (lograft_oldest_open_transaction_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a transaction has held consumers back for {{ $value | humanizeDuration }}"
