#!/usr/bin/env bash
# How soon the console and /metrics answer in a cluster of three brokers with many topics and as many groups, and how
# soon headless Chromium shows the rows of each page. It needs chromium, node and npm.
#
#   COUNT=10000  topics of one partition and one replica, and groups that are behind in one topic each
#   RUNS=21      requests of each kind, and visits of each page
set -euo pipefail
# shellcheck source=bench/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

for program in chromium node npm; do
  type -P "$program" > /dev/null || { note "error: $program is needed; install it"; exit 1; }
done
browser=$home/it-tests/src/test/console
npm --prefix "$browser" ci --ignore-scripts --no-audit --no-fund >&2

"$home/bin/lograft" --version >&2
start_three "$dir/console-data"
"$java" --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
  -cp "$home/cli/target/dist/lib/*" "$home/bench/ConsoleTimes.java" "$port" "${COUNT:-10000}" "${RUNS:-21}"
node "$browser/times.js" "http://localhost:$((port + 2))" "${RUNS:-21}"
