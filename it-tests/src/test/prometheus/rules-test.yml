# For "promtool test rules": all troubles begin at minute 1 and end at minute 12. Each alert waits as long as it should.
rule_files: [../../../../config/prometheus/lograft-rules.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'lograft_log_directory_disk_bytes{job="lograft"}', values: 100+0x12}
      - {series: 'lograft_offline_partitions{job="lograft"}', values: 0 2+0x10 0}
      - {series: 'lograft_below_minimum_partitions{job="lograft"}', values: 0 2+0x10 0}
      - {series: 'lograft_findings{job="lograft",kind="reads_failing"}', values: 0 1+0x10 0}
      - {series: 'lograft_findings{job="lograft",kind="under_replicated"}', values: 0 1+0x10 0}
      - {series: 'lograft_is_controller{job="lograft"}', values: 1 0+0x10 1}
      - {series: 'lograft_offline_log_directories{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_log_directory_free_bytes{job="lograft"}', values: 16 14+0x10 16}
      - {series: 'lograft_under_replicated_partitions{job="lograft"}', values: 0 2+0x10 0}
      - {series: 'lograft_unclean_partitions{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_scrub_damaged_replicas{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_compaction_backlog_seconds{job="lograft"}', values: 3600 3601+60x10 0}
      - {series: 'lograft_stalled_voters{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_broker_is_sick{job="lograft",broker_id="3"}', values: 0 1+0x10 0}
      - {series: 'lograft_missing_voters{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_deletions_paused{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_healing_blocked_partitions{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_unreachable_leaders{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_certificate_expiry_seconds{job="lograft",instance="a"}', values: 2592000 2591999+0x10 2592000}
      - {series: 'lograft_certificate_expiry_seconds{job="lograft",instance="b"}', values: 2592000 604799+0x10 2592000}
      - {series: 'lograft_certificate_expiry_seconds{job="lograft",instance="open"}', values: Inf Inf Inf}
      - {series: 'lograft_user_certificate_expiry_seconds{job="lograft",user="alice"}', values: Inf 2591999+0x10 Inf}
      - {series: 'lograft_is_clock_sound{job="lograft"}', values: 1 0+0x10 1}
      - {series: 'up{job="lograft"}', values: 1 0+0x10 1}
      - {series: 'lograft_full_log_directories{job="lograft"}', values: 0 1+0x10 0}
      - {series: 'lograft_mirror_lag_seconds{job="lograft",mirror="old"}', values: 300 301+60x10 0}
      - {series: 'lograft_mirror_sync_age_seconds{job="lograft",mirror="old",part="offsets"}', values: 300 301+60x10 0}
      - {series: 'lograft_mirror_failed_partitions{job="lograft",mirror="old"}', values: 0 1+0x10 0}
      - {series: 'lograft_mirror_uncopied_topics{job="lograft",mirror="old"}', values: 0 1+0x10 0}
      - {series: 'lograft_restore_point_delay_seconds{job="lograft",cause="transaction"}', values: 300+60x11 0}
      - {series: 'lograft_remote_upload_lag_seconds{job="lograft"}', values: 300 301+60x10 0}
      - {series: 'lograft_queue_oldest_record_seconds{job="lograft"}', values: 900 901+60x10 0}
      - {series: 'lograft_group_lag_seconds{job="lograft"}', values: 600 601+0x10 600}
      - {series: 'lograft_oldest_open_transaction_seconds{job="lograft"}', values: 900 901+60x10 0}
      - {series: 'lograft_oldest_open_transaction_seconds{job="lograft-flink"}', values: 0+60x10 0 60}
    promql_expr_test:
      - expr: &began count by (alertname) (ALERTS{alertstate="firing"} unless ALERTS offset 1m)
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="LograftLogDirectoryOffline"}', value: 1}
          - {labels: '{alertname="LograftUncleanLeader"}', value: 1}
          - {labels: '{alertname="LograftDiskFull"}', value: 1}
          - {labels: '{alertname="LograftCertificateAboutToExpire"}', value: 1}
      - expr: *began
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="LograftPartitionOffline"}', value: 1}
          - {labels: '{alertname="LograftWritesRefused"}', value: 1}
          - {labels: '{alertname="LograftNoController"}', value: 1}
          - {labels: '{alertname="LograftClientsNotServed"}', value: 1}
          - {labels: '{alertname="LograftMirrorFailed"}', value: 1}
          - {labels: '{alertname="LograftMirrorIncomplete"}', value: 1}
          - {labels: '{alertname="LograftBrokerSick"}', value: 1}
          - {labels: '{alertname="LograftLeaderUnreachable"}', value: 1}
      - expr: *began
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="LograftBrokerDown"}', value: 1}
          - {labels: '{alertname="LograftReplicaDamaged"}', value: 1}
      - expr: *began
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="LograftDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="LograftCompactionBehind"}', value: 1}
          - {labels: '{alertname="LograftVoterStalled"}', value: 1}
          - {labels: '{alertname="LograftQueueBehind"}', value: 1}
          - {labels: '{alertname="LograftClockWrong"}', value: 1}
          - {labels: '{alertname="LograftVoterMissing"}', value: 1}
          - {labels: '{alertname="LograftHealingBlocked"}', value: 1}
          - {labels: '{alertname="LograftCertificateExpiring"}', value: 2}
          - {labels: '{alertname="LograftUserCertificateExpiring"}', value: 1}
          - {labels: '{alertname="LograftMirrorBehind"}', value: 1}
          - {labels: '{alertname="LograftRestorePointAgeing"}', value: 1}
          - {labels: '{alertname="LograftMirrorStale"}', value: 1}
          - {labels: '{alertname="LograftUploadsBehind"}', value: 1}
          - {labels: '{alertname="LograftTransactionOpenTooLong"}', value: 1}
      - expr: *began
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="LograftUnderReplicated"}', value: 1}
          - {labels: '{alertname="LograftGroupBehind"}', value: 1}
          - {labels: '{alertname="LograftDeletionsPaused"}', value: 1}
      - {expr: ALERTS, eval_time: 0m, exp_samples: []}
      - {expr: ALERTS, eval_time: 12m, exp_samples: []}
  # The alerts on rates. Each has a series that stays below its threshold, in the job "calm".
  - interval: 1m
    input_series:
      - {series: 'lograft_client_throttled_seconds_total{job="lograft",user="shop",client_id="a"}', values: 0+50x20}
      - {series: 'lograft_client_throttled_seconds_total{job="calm",user="shop",client_id="a"}', values: 0+10x20}
      - {series: 'lograft_requests_total{job="lograft",protocol="kafka",request="Produce"}', values: 0+100x20}
      - {series: 'lograft_request_errors_total{job="lograft",protocol="kafka",request="Produce"}', values: 0+10x20}
      - {series: 'lograft_requests_total{job="calm",protocol="kafka",request="Produce"}', values: 0+100x20}
      - {series: 'lograft_request_errors_total{job="calm",protocol="kafka",request="Produce"}', values: 0+1x20}
      - {series: 'lograft_commit_time_seconds_bucket{job="lograft",le="1"}', values: 0+90x20}
      - {series: 'lograft_commit_time_seconds_bucket{job="lograft",le="5"}', values: 0+100x20}
      - {series: 'lograft_commit_time_seconds_bucket{job="lograft",le="+Inf"}', values: 0+100x20}
      - {series: 'lograft_commit_time_seconds_bucket{job="calm",le="1"}', values: 0+100x20}
      - {series: 'lograft_commit_time_seconds_bucket{job="calm",le="+Inf"}', values: 0+100x20}
      - {series: 'lograft_remote_requests_total{job="lograft",operation="get"}', values: 0+100x20}
      - {series: 'lograft_remote_failures_total{job="lograft",operation="get"}', values: 0+20x20}
      - {series: 'lograft_remote_requests_total{job="calm",operation="get"}', values: 0+100x20}
      - {series: 'lograft_remote_failures_total{job="calm",operation="get"}', values: 0+5x20}
      - {series: 'lograft_remote_requests_total{job="calm",operation="list"}', values: 0 1+0x4 2+0x4 3+0x4 4+0x4}
      - {series: 'lograft_remote_failures_total{job="calm",operation="list"}', values: 0 1+0x4 2+0x4 3+0x4 4+0x4}
    promql_expr_test:
      - expr: &firing count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="LograftRemoteStorageFailing",job="lograft"}', value: 1}
          - {labels: '{alertname="LograftRequestsFailing",job="lograft"}', value: 1}
          - {labels: '{alertname="LograftWritesSlow",job="lograft"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LograftClientThrottled",job="lograft"}', value: 1}
          - {labels: '{alertname="LograftRemoteStorageFailing",job="lograft"}', value: 1}
          - {labels: '{alertname="LograftRequestsFailing",job="lograft"}', value: 1}
          - {labels: '{alertname="LograftWritesSlow",job="lograft"}', value: 1}
