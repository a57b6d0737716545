#!/usr/bin/env bash
# Measures what healing costs a writer. Four brokers take keyed records of 200 B at a fixed rate. One is killed for good, and the others
# copy its replicas at the default pace. Prints the writer's latency before the kill and during the copies, and how long those take.
#
#   RUNS        rounds, each with new brokers (3)
#   COPY_MB     the size of the dead broker's replicas (600)
#   RATE        records a second (5000)
#   LEAD        seconds of load before the measurement, for the JIT compilers (20)
#   WINDOW      seconds that are measured before the kill (10)
#   BENCH_DIR   where data and results go (target/bench); needs room for five times COPY_MB; data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/healing-$(date +%Y%m%d-%H%M%S).tsv
work=$dir/healing
copy_mb=${COPY_MB:-600}
peer_classes=$work/classes

# Each round gets new brokers, in a subshell that stops them.
round() (
  local figures usual_p50 usual_p99 p50 p99 seconds
  start_local "$work/data" stop_three --brokers 4 --set balance.dead.after.ms=5000 --set balance.disk.max.percent=100
  # Each broker has three of four partitions.
  lograft perf produce old --create -p 12 -r 3 --size 10000 --records $((copy_mb * 100 * 4 / 3)) > /dev/null
  forget_cached "$work/data"
  figures=$(sdk_java HealingLoad "127.0.0.1:$port" 4 "$(tail -n 1 <<< "$brokers_pids")" "${RATE:-5000}" "${LEAD:-20}" "${WINDOW:-10}")
  read -r usual_p50 usual_p99 p50 p99 seconds <<< "$figures"
  row SDK "before" "p50 ms" "$usual_p50"
  row SDK "before" "p99 ms" "$usual_p99"
  row SDK "healing $copy_mb MB" "p50 ms" "$p50"
  row SDK "healing $copy_mb MB" "p99 ms" "$p99"
  row SDK "healing $copy_mb MB" "p99 as a multiple of that before" "$(awk "BEGIN { printf \"%.2f\", $p99 / $usual_p99 }")"
  row SDK "healing $copy_mb MB" "seconds" "$seconds"
)

mkdir -p "$peer_classes"
"$jdk/bin/javac" -proc:none -d "$peer_classes" -cp "$sdk_jars" "$home/bench/HealingLoad.java" "$home/bench/peers/PacedWrites.java"
for ((run = 0; run < ${RUNS:-3}; run++)); do round; done
table
