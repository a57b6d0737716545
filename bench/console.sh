#!/usr/bin/env bash
# How soon the console and /metrics answer in a cluster of three brokers with many topics and as many groups.
#
#   COUNT=10000  topics of one partition and one replica, and groups that are behind in one topic each
#   RUNS=21      requests of each kind
set -euo pipefail
# shellcheck source=bench/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

data=$dir/console-data
stop() {
  lograft local stop --dir "$data" --port "$port" > /dev/null
  rm -rf "$data"
}

"$home/bin/lograft" --version >&2
rm -rf "$data"
find_ports
trap stop EXIT
lograft local start --brokers 3 --dir "$data" --port "$port" >&2
"$("$home/bin/lograft" --build-tools)/bin/java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
  -cp "$home/broker-node/target/dist/lib/*" "$home/bench/ConsoleTimes.java" "$port" "${COUNT:-10000}" "${RUNS:-21}"
