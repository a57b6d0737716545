#!/usr/bin/env bash
# What one small batch costs three brokers: context switches, system calls, fsyncs, requests to the disk and CPU time. A producer
# writes records of 1 KiB at a steady rate. Counts vary much less than times do, so they show what a change of design gains.
#
#   PARTITIONS  a case for each count ("6 100")
#   RATE        records a second (2000)
#   RUNS        rounds through the cases (3)
#   WARM_UP     seconds of load before the first round (40)
#   WINDOW      seconds that are counted in each round (8)
#   BENCH_DIR   where data and results go (target/bench); data are deleted in the end
#
# System calls are counted by "perf stat", which needs the right to read tracepoints. Without it that figure is left out.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/counts-$(date +%Y%m%d-%H%M%S).tsv
rate=${RATE:-2000} window=${WINDOW:-8}
# The load runs so long before and after the window, which keeps the client's start and end out of it.
readonly margin=3

# Threads that have ended are missing from /proc, but those on a batch's way live through a window.
context_switches() {
  local pid
  for pid in $brokers_pids; do cat "/proc/$pid"/task/*/status 2> /dev/null || true; done \
    | awk '/ctxt_switches/ { sum += $2 } END { printf "%d\n", sum }'
}

# Writes and flushes of the cache, by all processes. It is 0 for a file system without a block device.
disk_requests() {
  local counts
  counts=/sys/dev/block/$(stat -c %Hd:%Ld "$three")/stat
  if [[ -r $counts ]]; then awk '{ print $5 }' "$counts"; else echo 0; fi
}

counters() {
  # shellcheck disable=SC2086  # a word for each process
  echo "$(metric lograft_commit_seconds_count) $(metric lograft_flush_seconds_count) $(context_switches) $(cpu_ms $brokers_pids)" \
    "$(disk_requests) $(now_ms)"
}

# Takes as long as the window. Prints the system calls a second, or nothing.
count_system_calls() {
  if perf stat -e raw_syscalls:sys_enter true &> /dev/null; then
    perf stat -x, -e raw_syscalls:sys_enter -p "$(paste -sd, <<< "$brokers_pids")" -- sleep "$window" 2>&1 \
      | awk -F, -v seconds="$window" '/sys_enter/ { print $1 / seconds }'
  else
    sleep "$window"
  fi
}

# write_for TOPIC SECONDS
write_for() {
  lograft --output json perf produce "$1" --size 1024 --rate "$rate" --warm-up-records $((margin * rate)) --records $(($2 * rate))
}

ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.3g", a / b }'; }

# measure PARTITIONS
measure() {
  local what="$1 partitions" writer before after calls batches ms json
  write_for "counts-$1" $((window + margin)) > "$dir/counts.json" &
  writer=$!
  sleep "$margin"
  read -ra before <<< "$(counters)"
  calls=$(count_system_calls)
  read -ra after <<< "$(counters)"
  wait "$writer"
  json=$(< "$dir/counts.json")
  batches=$((after[0] - before[0])) ms=$((after[5] - before[5]))
  row Lograft "$what" "batches a second" $((1000 * batches / ms))
  row Lograft "$what" "context switches a batch" "$(ratio $((after[2] - before[2])) "$batches")"
  [[ -z $calls ]] || row Lograft "$what" "system calls a batch" "$(ratio "$calls" $((1000 * batches / ms)))"
  row Lograft "$what" "fsyncs a batch" "$(ratio $((after[1] - before[1])) "$batches")"
  ((after[4] == 0)) || row Lograft "$what" "disk requests a batch" "$(ratio $((after[4] - before[4])) "$batches")"
  row Lograft "$what" "CPU µs a batch" $((1000 * (after[3] - before[3]) / batches))
  row Lograft "$what" "brokers' cores" "$(ratio $((after[3] - before[3])) "$ms")"
  row Lograft "$what" "p50 ms" "$(json_number p50 "$json")"
  row Lograft "$what" "p99 ms" "$(json_number p99 "$json")"
}

start_three "$dir/counts"
for partitions in ${PARTITIONS:-6 100}; do
  lograft topic create "counts-$partitions" -p "$partitions" -r 3 > /dev/null
done
write_for "counts-$partitions" "${WARM_UP:-40}" > /dev/null
for ((run = 1; run <= ${RUNS:-3}; run++)); do
  for partitions in ${PARTITIONS:-6 100}; do measure "$partitions"; done
done
table
