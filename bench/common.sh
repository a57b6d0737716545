# What all benchmarks here share; to be sourced. Sets `home`, the project; `dir`, where data and results go (BENCH_DIR, or
# target/bench); `jdk` and its `java`; `port`, empty until find_ports; and `peer`, the scripts that run Kafka, empty if
# KAFKA_PEER=none. It builds Lograft and its start-up caches, so that neither happens during a measurement.
# shellcheck shell=bash
home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
dir=${BENCH_DIR:-$home/target/bench}
mkdir -p "$dir"
dir=$(cd -P "$dir" && pwd)
port=
peer=${KAFKA_PEER:-$home/bench/kafka}
[[ $peer != none ]] || peer=
export PEER_HOME=${PEER_HOME:-$dir/kafka}
"$home/bin/lograft" --prepare
jdk=$("$home/bin/lograft" --build-tools)
java=$jdk/bin/java
sdk_jars="$home/cli/target/dist/lib/*"

now_ms() { date +%s%3N; }
note() { printf '%s\n' "$*" >&2; }
lograft() { "$home/bin/lograft" --bootstrap "127.0.0.1:$port" "$@"; }
# kafka_java [JVM_OPTION…] CLASS ARGUMENT…: runs a class with Kafka's jars, in a JVM as Kafka's scripts start it.
kafka_java() {
  "$java" -Xmx512m -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -Dpeer.log=ERROR \
    "-Dlog4j2.configurationFile=$PEER_HOME/log4j2.xml" -cp "$PEER_HOME/libs/*${peer_classes:+:$peer_classes}" "$@"
}
# sdk_java CLASS ARGUMENT…: runs a class, or a source file, with the SDK's jars.
sdk_java() {
  "$java" -Xmx512m --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$sdk_jars${peer_classes:+:$peer_classes}" "$@"
}
# json_number FIELD JSON
json_number() { sed -n "s/.*\"$1\":\([0-9.E]*\).*/\1/p" <<< "$2"; }
is_free() { ! (exec 3<> "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }

# Sets `port` to the first of 40 ports that nothing listens at.
find_ports() {
  local i
  for _ in {1..100}; do
    port=$((20000 + RANDOM % 12000))
    for i in {0..39}; do is_free $((port + i)) || continue 2; done
    return 0
  done
  note "error: no 40 free ports in a row"
  return 1
}

# row SYSTEM WHAT FIGURE VALUE: adds to the file `results`.
# shellcheck disable=SC2154  # the benchmark names the file
row() {
  printf '%s\t%s\t%s\t%s\n' "$@" >> "$results"
  note "$1, $2: $3 $4"
}

# table: median, min and max of every figure, as Markdown.
table() {
  printf '| What | Figure | System | Median | Min | Max | Runs |\n|---|---|---|---:|---:|---:|---:|\n'
  awk -F'\t' '!(($2, $3) in seen) { seen[$2, $3] = ++count } { printf "%03d\t%s\t%s\t%s\t%s\n", seen[$2, $3], $2, $3, $1, $4 }' \
    "$results" | sort -t $'\t' -k1,1 -k4,4 -k5,5g | cut -f2- \
    | awk -F'\t' '
        function flush(  median) {
          if (n == 0) return
          median = n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2
          printf "| %s | %s | %s | %s | %s | %s | %d |\n", k[1], k[2], k[3], median, v[1], v[n], n
        }
        { key = $1 FS $2 FS $3 }
        key != last { flush(); n = 0; last = key; split(key, k, FS) }
        { v[++n] = $4 }
        END { flush() }'
}

# start_three DIRECTORY [AT_EXIT]: three new brokers, which are stopped and deleted by stop_three or when the benchmark ends. Sets
# `brokers_pids` and `three_started_ms`. AT_EXIT is a function that calls stop_three, for a benchmark that has more to clean up.
start_three() { start_local "$1" "${2:-stop_three}" --brokers 3; }

# start_local DIRECTORY AT_EXIT OPTION…: the same for up to four brokers, with options of "local start".
start_local() {
  three=$1
  at_exit=$2
  trap '"$at_exit"' EXIT
  find_ports
  rm -rf "$three"
  # shellcheck disable=SC2034  # for the benchmarks
  three_started_ms=$(now_ms)
  lograft local start --dir "$three" --port "$port" "${@:3}" >&2
  brokers_pids=$(cut -d' ' -f1 "$three"/broker-?/process)
}

stop_three() {
  [[ -z $port ]] || lograft local stop --dir "$three" --port "$port" > /dev/null 2>&1 || true
  rm -rf "$three"
  port=
}

# start_kafka: three new Kafka brokers, which are stopped and deleted when the calling shell ends, so call it in a subshell.
start_kafka() {
  trap '"$peer/cluster.sh" stop; rm -rf "${PEER_HOME:?}/data"' EXIT
  "$peer/setup.sh" >&2
  "$peer/cluster.sh" start 3 >&2
}

# cpu_ms PID…
cpu_ms() {
  local pid
  for pid in "$@"; do sed 's/.*) //' "/proc/$pid/stat"; done \
    | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { printf "%d\n", ticks * 1000 / hz }'
}

# metric NAME: the sum of a metric without labels over the three.
metric() {
  local step
  for step in 0 10 20; do curl -fsS "http://127.0.0.1:$((port + step + 2))/metrics"; done \
    | awk -v name="$1" '$1 == name { sum += $2; ++found } END { if (!found) exit 1; printf "%.0f\n", sum }' \
    || { note "error: the brokers have no metric $1"; return 1; }
}

# forget_cached DIRECTORY: drops its files from the page cache. Files may be deleted meanwhile.
forget_cached() {
  sync
  find "$1" -type f -size +64k -exec dd if={} iflag=nocache count=0 status=none \; 2> /dev/null || true
}

# memory_mib VmRSS|VmHWM: the resident memory of each of the three, now or at its peak.
memory_mib() {
  local pid
  for pid in $brokers_pids; do awk -v key="$1:" '$1 == key { print int($2 / 1024) }' "/proc/$pid/status"; done
}

greatest_mib() { memory_mib "$1" | sort -n | tail -n 1; }
