#!/usr/bin/env bash
# Measures the start of a three-broker cluster on empty disks, from the command to the first acknowledged record, and what
# the brokers need when idle. Prints median, min and max.
#
#   RUNS       runs (5)
#   IDLE_S     seconds of rest before memory is read, in the last run (30)
#   BEFORE     a checkout of another version, which takes turns with this one
#   IMAGE      an image (make docker-image), of which one container is started as well, with its start-up caches and without
#   BENCH_DIR  where data go (target/bench); they are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
runs=${RUNS:-5}
idle=${IDLE_S:-30}
data=$dir/start-data

results=$dir/start-$(date +%Y%m%d-%H%M%S).tsv

# measure SYSTEM CHECKOUT: one start.
measure() {
  local system=$1 home=$2 from command mib
  start_three "$data"
  from=$three_started_ms
  row "$system" "local start, three brokers, empty disks" "to all ready, ms" $(($(now_ms) - from))
  lograft perf produce first --create -p 6 -r 3 --records 1 --size 200 > /dev/null 2>&1
  row "$system" "local start, three brokers, empty disks" "to a second command's acknowledged record, ms" $(($(now_ms) - from))
  for command in --version "topic list"; do
    from=$(now_ms)
    # shellcheck disable=SC2086  # a word for each argument
    lograft $command > /dev/null
    row "$system" "lograft $command" ms $(($(now_ms) - from))
  done
  if ((run == runs)); then
    sleep "$idle"
    for mib in $(memory_mib VmRSS); do row "$system" "an idle broker" "resident memory, MiB" "$mib"; done
  fi
  stop_three
  sleep 1
}

# measure_container on|off: one start, with this LOGRAFT_AOT.
measure_container() {
  local from container system="Lograft, LOGRAFT_AOT=$1"
  from=$(now_ms)
  container=$(docker run -d --network none --hostname localhost -e "LOGRAFT_AOT=$1" -e LOGRAFT_SECURITY_MODE=open "$IMAGE")
  # shellcheck disable=SC2064  # the container is known now
  trap "docker rm -fv $container > /dev/null" EXIT
  grep -q ' is ready$' < <(docker logs -f "$container" 2>&1) || { docker logs "$container" >&2; return 1; }
  row "$system" "docker run, one broker" "to ready, ms" $(($(now_ms) - from))
  from=$(now_ms)
  docker exec "$container" lograft topic list > /dev/null
  row "$system" "docker exec, lograft topic list" ms $(($(now_ms) - from))
  docker rm -fv "$container" > /dev/null
  trap - EXIT
}

"$home/bin/lograft" --version >&2
[[ -z ${BEFORE:-} ]] || { "$BEFORE/bin/lograft" --prepare && "$BEFORE/bin/lograft" --version >&2; }
for ((run = 1; run <= runs; run++)); do
  [[ -z ${BEFORE:-} ]] || measure before "$BEFORE"
  measure Lograft "$home"
  for caches in ${IMAGE:+on off}; do measure_container "$caches"; done
done
table
