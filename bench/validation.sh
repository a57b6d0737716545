#!/usr/bin/env bash
# What schema validation costs: the CPU time of one broker and of a producer for each record, without validation, by id
# and of the payload. Then what validating payloads costs over 8 topics and over 1,000.
#
#   RECORDS=2000000   in each round
#   ROUNDS=3          after one that warms up
set -euo pipefail
# shellcheck source=bench/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

results=$dir/validation.tsv
: > "$results"
data=$dir/validation
find_ports
trap 'lograft local stop --dir "$data" --port "$port" > /dev/null 2>&1 || true; rm -rf "$data"' EXIT
rm -rf "$data"
lograft local start --brokers 1 --dir "$data" --port "$port" >&2

sdk_java "$home/bench/ValidationCost.java" "127.0.0.1:$port" "$(cut -d' ' -f1 "$data"/broker-1/process)" "${RECORDS:-2000000}" "${ROUNDS:-3}" \
  | while IFS=$'\t' read -r what figure value; do row Lograft "$what" "$figure" "$value"; done
table
