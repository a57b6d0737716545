#!/usr/bin/env bash
# Writes records of 1 KiB flat out to three brokers whose retention keeps deleting. Prints median, min and max of rate, memory
# and disk for each third of the time. The host's speed drifts, so in the end these brokers take turns with new ones.
#
#   MINUTES    (30)
#   TURNS      loads of each cluster in the end (5)
#   BENCH_DIR  where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/endurance-$(date +%Y%m%d-%H%M%S).tsv
data=$dir/endurance-data
seconds=$((${MINUTES:-30} * 60))

# start_retaining DIRECTORY
start_retaining() {
  LOGRAFT_LOG_RETENTION_CHECK_INTERVAL_MS=5000 start_three "$1"
  lograft topic create long -p 6 -r 3 -c min.insync.replicas=2 -c segment.bytes=$((128 << 20)) -c retention.bytes=$((256 << 20)) > /dev/null
}

# load: three million records to the cluster at `port`. Sets `rate`.
load() {
  local json
  json=$(lograft --output json perf produce long --records 3000000 --size 1024 --batch-bytes 131072 2>> "$dir/tools.log")
  rate=$(json_number recordsPerSecond "$json")
  rate=${rate%.*}
}

start_retaining "$data"
SECONDS=0
while ((SECONDS < seconds)); do
  third="third $((1 + SECONDS * 3 / seconds))"
  load
  row Lograft "$third" "records/s" "$rate"
  row Lograft "$third" "a broker's memory, MiB" "$(greatest_mib VmRSS)"
  # Segments go while they are counted.
  row Lograft "$third" "disk of all brokers, MiB" "$({ du -sm "$data" 2> /dev/null || true; } | cut -f1)"
done

# The new cluster ends with this subshell.
(
  aged_port=$port
  start_retaining "$data-new"
  for _ in 1 2 3; do load; done # until the compilers are done
  for ((turn = 1; turn <= ${TURNS:-5}; turn++)); do
    port=$aged_port load
    row "aged brokers" "in the end" "records/s" "$rate"
    load
    row "new brokers" "in the end" "records/s" "$rate"
  done
)
table
