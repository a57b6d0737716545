#!/usr/bin/env bash
# Measures whole transactions, back to back, with Kafka's Java client: over one partition and over ten, with and without
# offsets, and plain writes for comparison. Three brokers of Kafka and three of Lograft take turns, and only one cluster runs
# at a time. Lograft fsyncs, Kafka does not. Prints median, min and max over all rounds.
#
#   RUNS       new clusters of each system (2); each system goes first in turn
#   ROUNDS     rounds through all cases on each cluster (3)
#   CASE_MS    the time for a case in a round (700)
#   WARM_UP_S  seconds of all cases before the first round (12)
#   SYSTEMS    ("Kafka Lograft")
#   BENCH_DIR  where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/transactions-$(date +%Y%m%d-%H%M%S).tsv
systems=${SYSTEMS:-Kafka Lograft}
[[ -n $peer ]] || { note "error: this benchmark needs Kafka's client; SYSTEMS=Lograft leaves out Kafka's brokers"; exit 2; }

# measure SYSTEM ADDRESS
measure() {
  local what figure value
  kafka_java "$home/bench/kafka/KafkaTransactions.java" "$2" "${WARM_UP_S:-12}" "${ROUNDS:-3}" "${CASE_MS:-700}" \
    | while IFS=$'\t' read -r what figure value; do
      # A line without tabs is from the client's log.
      if [[ -n $value ]]; then row "$1" "$what" "$figure" "$value"; else note "$what"; fi
    done
}

on_kafka() (
  start_kafka
  measure Kafka "$("$peer/cluster.sh" bootstrap)"
)

on_lograft() (
  start_three "$dir/transactions-data"
  measure Lograft "127.0.0.1:$((port + 3))"
)

"$peer/setup.sh" >&2
note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); results go to $results"
for ((run = 1; run <= ${RUNS:-2}; run++)); do
  for system in $systems; do
    case $system in
      Kafka) on_kafka ;;
      Lograft) on_lograft ;;
      *) note "error: unknown system $system; there are Kafka and Lograft"; exit 2 ;;
    esac
    # What this cluster has left in the page cache would otherwise be written while the next one is measured.
    sync
  done
  read -r first others <<< "$systems"
  systems=${others:+$others }$first
done
table
