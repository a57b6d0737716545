#!/usr/bin/env bash
# Measures how soon a new group reads its first record: three brokers on this machine, a topic with 6 partitions, and a new
# connection and a new group for each run. Prints median, min and max, and what the first group of the cluster took, for
# which __consumer_offsets is made.
#
#   RUNS        runs (20)
#   BENCH_DIR   where data go (target/bench); they are deleted in the end
#   KAFKA_PEER  "none" measures Lograft alone. By default Kafka goes first, with its own load tool, which tells the time to
#               its first assignment (RUNS/4 runs)
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
runs=${RUNS:-20}
results=$dir/join-$(date +%Y%m%d-%H%M%S).tsv

kafka_runs() (
  local i topic
  start_kafka
  topic=(--bootstrap-server "$("$peer/cluster.sh" bootstrap)" --topic join)
  kafka_java org.apache.kafka.tools.TopicCommand "${topic[@]}" --create --partitions 6 --replication-factor 3 >&2
  kafka_java org.apache.kafka.tools.ProducerPerformance "${topic[@]}" --num-records 60 --record-size 100 --throughput -1 >&2
  for ((i = 1; i <= (runs + 3) / 4; i++)); do
    row Kafka "new group" "time to the first assignment, ms" "$(kafka_java org.apache.kafka.tools.ConsumerPerformance \
      "${topic[@]}" --group "join-$i" --num-records 60 --hide-header --timeout 30000 | awk -F', *' 'END { print $7 }')"
  done
  table
)

[[ -z $peer ]] || kafka_runs

"$home/bin/lograft" --version >&2
start_three "$dir/join-data"
lograft perf join --runs "$runs"
