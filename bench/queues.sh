#!/usr/bin/env bash
# Measures how fast workers that do nothing empty a queue. Three workers of Kafka's Java client take three partitions, on
# Kafka and on Lograft, and three workers of the SDK do the same. Then 64 workers of the SDK take one partition, without
# order and with key order. Each system has three brokers, and only one cluster runs at a time. Lograft fsyncs, Kafka does not.
#
#   RECORDS    of 100 bytes in the three partitions (1500000); the single partition gets as many as one of them
#   CASE_MS    a case ends after this time, or with its last record (5000); each case runs once before, to warm up
#   WORKERS    on the single partition (64)
#   SYSTEMS    ("Kafka Lograft")
#   BENCH_DIR  where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/queues-$(date +%Y%m%d-%H%M%S).tsv
records=${RECORDS:-1500000} case_ms=${CASE_MS:-5000}
[[ -n $peer ]] || { note "error: this benchmark needs Kafka's client; SYSTEMS=Lograft leaves out Kafka's brokers"; exit 2; }

# collect SYSTEM: takes lines of case and rate.
collect() {
  local what rate
  while IFS=$'\t' read -r what rate; do
    # A line without a tab is from the client's log.
    if [[ -n $rate ]]; then row "$1" "$what" records/s "$rate"; else note "$what"; fi
  done
}

# with_kafkas_client ADDRESS RECORDS_OF_THE_SINGLE_PARTITION
with_kafkas_client() { kafka_java "$home/bench/kafka/KafkaQueues.java" "$1" "$records" "$2" "$case_ms"; }

on_kafka() (
  start_kafka
  with_kafkas_client "$("$peer/cluster.sh" bootstrap)" 0 | collect Kafka
)

on_lograft() (
  start_three "$dir/queues-data"
  with_kafkas_client "127.0.0.1:$((port + 3))" $((records / 3)) | collect Lograft
  sdk_java "$home/bench/SdkQueues.java" "127.0.0.1:$port" "$records" "${WORKERS:-64}" "$case_ms" | collect Lograft
)

"$peer/setup.sh" >&2
note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); results go to $results"
for system in ${SYSTEMS:-Kafka Lograft}; do
  case $system in
    Kafka) on_kafka ;;
    Lograft) on_lograft ;;
    *) note "error: unknown system $system; there are Kafka and Lograft"; exit 2 ;;
  esac
  # What this cluster has left in the page cache would otherwise be written while the next one is measured.
  sync
done
table
