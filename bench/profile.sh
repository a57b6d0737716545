#!/usr/bin/env bash
# Where the CPU time of a warm broker goes: three brokers under a produce and a consume load, one of them sampled by
# async-profiler, with the kernel where the system allows it. Prints shares by thread and by the last function outside the
# kernel; flame graphs stay in BENCH_DIR/profile.
#
#   RECORDS    of each load (2000000)
#   SIZE       of a record (1024)
#   WARM       loads before the one that is sampled (3)
#   MODE       flush mode of the topic (commit)
#   BENCH_DIR  where results and data go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
graphs=$dir/profile

fetch_profiler() {
  local platform=linux-x64
  [[ $(uname -m) != aarch64 ]] || platform=linux-arm64
  (cd "$graphs" && mvn -B -q dependency:copy -Dartifact=tools.profiler:async-profiler:4.6 -DoutputDirectory=. >&2 \
    && "$jdk/bin/jar" -xf async-profiler-4.6.jar "$platform/libasyncProfiler.so")
  library=$graphs/$platform/libasyncProfiler.so
}

profiler() { "$jdk/bin/jcmd" "$broker" JVMTI.agent_load "$library" "\"$1\"" > /dev/null; }

produce() { lograft perf produce load --create -p 6 -r 3 -c "flush.mode=${MODE:-commit}" --records "${RECORDS:-2000000}" --size "${SIZE:-1024}"; }
consume() { lograft perf consume load; }

# shares thread|function FILE: percent of the samples in a file of collapsed stacks.
shares() {
  awk -v by="$1" '{
      samples = $NF; all += samples; sub(/ [0-9]+$/, "")
      at = split($0, frames, ";")
      while (at > 1 && frames[at] ~ /_\[k\]$/) at--
      name = frames[by == "thread" ? 1 : at]
      sub(/[-0-9]* tid=[0-9]+/, "", name); sum[name] += samples
    } END { for (name in sum) printf "%5.1f %%  %s\n", 100 * sum[name] / all, name }' "$2" | sort -rn | sed -n 1,12p
}

# sampled produce|consume
sampled() {
  profiler start,event=cpu,interval=1ms,threads
  "$1"
  profiler "dump,collapsed,threads,file=$graphs/$1.txt"
  profiler "stop,flamegraph,threads,file=$graphs/$1.html"
  printf '\n== %s: %s\n%s\n\n%s\n\n' "$1" "$graphs/$1.html" "$(shares thread "$graphs/$1.txt")" "$(shares function "$graphs/$1.txt")"
}

rm -rf "$graphs"
mkdir -p "$graphs"
fetch_profiler
start_three "$dir/profile-data"
broker=${brokers_pids##*$'\n'}
for ((i = 0; i < ${WARM:-3}; i++)); do
  { produce && consume && lograft topic delete load; } > /dev/null
done
sampled produce
sampled consume
