#!/usr/bin/env bash
# Writes records of 1 KiB flat out to three brokers whose retention keeps deleting. Prints median, min and max of rate, memory
# and disk for each third of the time.
#
#   MINUTES    (30)
#   BENCH_DIR  where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/endurance-$(date +%Y%m%d-%H%M%S).tsv
data=$dir/endurance-data
seconds=$((${MINUTES:-30} * 60))

LOGRAFT_LOG_RETENTION_CHECK_INTERVAL_MS=5000 start_three "$data"
lograft topic create long -p 6 -r 3 -c min.insync.replicas=2 -c segment.bytes=$((128 << 20)) -c retention.bytes=$((256 << 20)) > /dev/null
SECONDS=0
while ((SECONDS < seconds)); do
  third="third $((1 + SECONDS * 3 / seconds))"
  json=$(lograft --output json perf produce long --records 3000000 --size 1024 --batch-bytes 131072 2>> "$dir/tools.log")
  rate=$(json_number recordsPerSecond "$json")
  row Lograft "$third" "records/s" "${rate%.*}"
  # The client is new each time and does the same work, so a slower host shows in its time, and an aged broker does not.
  row Lograft "$third" "the client's CPU seconds" "$(json_number client "$json")"
  row Lograft "$third" "a broker's memory, MiB" "$(greatest_mib VmRSS)"
  # Segments go while they are counted.
  row Lograft "$third" "disk of all brokers, MiB" "$({ du -sm "$data" 2> /dev/null || true; } | cut -f1)"
done
table
