#!/usr/bin/env bash
# Measures what tiered storage costs and saves, with three brokers and an S3 server on this machine. Prints median, min and
# max; deletes the data in the end.
#
#   write  the brokers' CPU time with uploads on and off, until the last record is uploaded
#   read   the rate from the store and from the brokers' disks, both with a cold page cache, and the bytes downloaded
#   move   the time to move a replica to another broker, with and without tiered storage
#
#   RUNS        runs of each measurement (3)
#   RECORDS     of 1 KiB, that each run writes and reads (1000000)
#   MOVE_MB     size of the replica that is moved (10000); 0 leaves the moves out
#   LOCAL_MB    its local part, if it is tiered (100)
#   S3_SERVER   seaweedfs or s3proxy (seaweedfs if its program weed is on the PATH or in target/seaweedfs/bin)
#   BENCH_DIR   where data and results go (target/bench); needs room for four times MOVE_MB
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
# shellcheck source-path=SCRIPTDIR
. "$home/bench/s3-server.sh"
runs=${RUNS:-3} records=${RECORDS:-1000000} move_mb=${MOVE_MB:-10000} local_mb=${LOCAL_MB:-100}
results=$dir/tiering-$(date +%Y%m%d-%H%M%S).tsv
work=$dir/tiering-data
tiered=(-c remote.storage.enable=true -c remote.upload.interval.ms=1000)

# calculate EXPRESSION: with two decimals.
calculate() { awk "BEGIN { printf \"%.2f\", $1 }"; }

# total FIELD TOPIC: the sum over the topic's partitions.
total() {
  lograft --output json topic describe "$2" | { grep -o "\"$1\":[0-9]*" || true; } \
    | awk -F: '{ sum += $2 } END { printf "%.0f\n", sum }'
}

# await_total FIELD TOPIC LEAST
await_total() {
  local from=$SECONDS
  until (($(total "$1" "$2") >= $3)); do
    ((SECONDS - from < 900)) || { note "error: $1 of topic $2 has not reached $3 in 15 minutes"; exit 1; }
    sleep 1
  done
}

# perf produce|consume TOPIC RECORDS [OPTION…]: prints the records a second.
perf() {
  local json
  json=$(lograft --output json perf "$1" "$2" --records "$3" "${@:4}" 2>> "$dir/tools.log") \
    || { note "error: perf $1 has failed; see $dir/tools.log"; exit 1; }
  json_number recordsPerSecond "$json"
}

# write_and_read tiered|local TOPIC: sets the entries of that kind in `cpu_s` and `rate`, and `downloads`.
write_and_read() {
  local kind=$1 topic=$2 settings=() before
  [[ $kind == local ]] || settings=("${tiered[@]}")
  lograft topic create "$topic" -p 6 -r 3 "${settings[@]}" > /dev/null
  sync
  before=$(cpu_ms "${brokers[@]}")
  perf produce "$topic" "$records" --size 1024 > /dev/null
  [[ $kind == local ]] || await_total remoteEnd "$topic" "$records"
  cpu_s[$kind]=$(calculate "($(cpu_ms "${brokers[@]}") - $before) / 1000")

  if [[ $kind == tiered ]]; then
    lograft topic alter "$topic" -c local.retention.ms=1 > /dev/null
    await_total localStart "$topic" "$records"
  fi
  forget_cached "$work"
  before=$(metric lograft_remote_downloaded_bytes_total)
  rate[$kind]=$(perf consume "$topic" "$records")
  [[ $kind == local ]] || downloads=$(calculate "($(metric lograft_remote_downloaded_bytes_total) - $before) / $(total remoteBytes "$topic")")
  lograft topic delete "$topic" > /dev/null
}

writes_and_reads() {
  local -A cpu_s rate
  local run kind downloads kinds=(local tiered) what="$records records of 1 KiB"
  # Run 0 warms the brokers up.
  for ((run = 0; run <= runs; run++)); do
    for kind in "${kinds[@]}"; do write_and_read "$kind" "$kind-$run"; done
    kinds=("${kinds[1]}" "${kinds[0]}")
    ((run > 0)) || continue
    for kind in local tiered; do row "$kind" "write $what" "brokers' CPU time (s)" "${cpu_s[$kind]}"; done
    row tiered "write $what" "more CPU time (%)" "$(calculate "100 * (${cpu_s[tiered]} / ${cpu_s[local]} - 1)")"
    for kind in local tiered; do row "$kind" "read $what" "records a second" "$(printf %.0f "${rate[$kind]}")"; done
    row tiered "read $what" "share of the local rate (%)" "$(calculate "100 * ${rate[tiered]} / ${rate[local]}")"
    row tiered "read $what" "bytes downloaded for each byte read" "$downloads"
  done
}

# fill tiered|local: a topic of that name, with one replica of MOVE_MB.
fill() {
  local count=$((move_mb * 1000)) settings=()
  # Segments leave the disk whole, so the local part is up to a tenth larger than LOCAL_MB.
  [[ $1 == local ]] || settings=("${tiered[@]}" -c "local.retention.bytes=$((local_mb * 1000000))" -c "segment.bytes=$((local_mb * 100000))")
  lograft topic create "$1" -p 1 -r 1 "${settings[@]}" > /dev/null
  perf produce "$1" "$count" --size 1000 > /dev/null
  if [[ $1 == tiered ]]; then
    await_total remoteEnd "$1" "$count"
    await_total localStart "$1" $((count - local_mb * 1150))
  fi
}

# move TOPIC: prints the milliseconds that the command takes to move the replica to the next broker.
move() {
  local from
  printf '{"version":1,"partitions":[{"topic":"%s","partition":0,"replicas":[%d]}]}' "$1" $(($(total leader "$1") % 3 + 1)) > "$work/plan.json"
  forget_cached "$work"
  from=$(now_ms)
  lograft partition reassign execute --file "$work/plan.json" --wait >> "$dir/tools.log" 2>&1 \
    || { note "error: the move has failed; see $dir/tools.log"; exit 1; }
  echo $(($(now_ms) - from))
}

# The former replica is deleted after the command has returned, which must not count for the next move.
await_deletion() {
  local from=$SECONDS
  until (($(du -sm "$three" 2> /dev/null | cut -f1) < move_mb * 3 / 2 + local_mb * 2 + 2000)); do
    ((SECONDS - from < 900)) || { note "error: the former replica is still on the disk after 15 minutes"; exit 1; }
    sleep 1
  done
}

moves() {
  local run tiered_ms local_ms what="move a replica of $move_mb MB"
  fill tiered
  fill local
  for ((run = 1; run <= runs; run++)); do
    tiered_ms=$(move tiered)
    local_ms=$(move local)
    row local "$what" "time (s)" "$(calculate "$local_ms / 1000")"
    row tiered "$what" "time (s)" "$(calculate "$tiered_ms / 1000")"
    row tiered "$what" "share of the untiered time (%)" "$(calculate "100 * $tiered_ms / $local_ms")"
    await_deletion
  done
}

finish() {
  [[ -z ${three:-} ]] || stop_three
  stop_s3
  rm -rf "$work"
}

trap finish EXIT
trap 'exit 130' INT TERM
rm -rf "$work"
start_s3 "$work/s3"
LOGRAFT_REMOTE_STORAGE_URL=$s3_url LOGRAFT_REMOTE_STORAGE_ENDPOINT=$s3_endpoint LOGRAFT_REMOTE_STORAGE_CREDENTIALS=$s3_credentials \
  LOGRAFT_LOG_RETENTION_CHECK_INTERVAL_MS=1000 start_three "$work/brokers" finish
mapfile -t brokers <<< "$brokers_pids"
note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); store: $s3_server; results go to $results"

writes_and_reads
((move_mb == 0)) || moves
table
