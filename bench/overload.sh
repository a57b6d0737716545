#!/usr/bin/env bash
# Offers three brokers far more than they can take: many connections, each with 8 MiB unanswered at all times.
# Prints median, min and max of rate, a small producer's latency, memory, lost members, and the time to recover.
#
#   CONNECTIONS  how many write at once, in rising order ("6 60 600")
#   LOAD_S       seconds of load (15)
#   RUNS         runs of each (3)
#   BENCH_DIR    where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/overload-$(date +%Y%m%d-%H%M%S).tsv

events() { lograft cluster events | awk -v event="$1" '$0 ~ event { count++ } END { print count + 0 }'; }

overload() {
  local of="$1 connections" fenced out_of_sync figure value
  lograft topic create flood -p 6 -r 3 -c min.insync.replicas=2 > /dev/null
  fenced=$(events 'is fenced')
  out_of_sync=$(events 'is out of sync')
  "$java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -cp "$home/cli/target/dist/lib/*" "$home/bench/Overload.java" "$port" flood "$1" "${LOAD_S:-15}" \
    | while IFS=$'\t' read -r figure value; do row Lograft "$of" "$figure" "$value"; done
  fenced=$(($(events 'is fenced') - fenced))
  out_of_sync=$(($(events 'is out of sync') - out_of_sync))
  row Lograft "$of" "brokers fenced" "$fenced"
  row Lograft "$of" "times that replicas fell out of sync" "$out_of_sync"
  row Lograft "$of" "a broker's peak memory, MiB" "$(greatest_mib VmHWM)"
  lograft topic delete flood > /dev/null
}

start_three "$dir/overload-data"
for connections in ${CONNECTIONS:-6 60 600}; do
  for ((run = 1; run <= ${RUNS:-3}; run++)); do overload "$connections"; done
done
table
