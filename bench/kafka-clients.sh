#!/usr/bin/env bash
# Runs Kafka's own kafka-producer-perf-test and kafka-consumer-perf-test against three brokers of Lograft and three of Kafka,
# in turn: 6 partitions, replication factor 3, acks=all. Lograft fsyncs, Kafka does not. Prints median, min and max.
#
#   KAFKA_PEER  directory of a Kafka harness (setup.sh, cluster.sh); needed
#   RUNS        runs of each test (3)
#   WARM        runs of each test before those, which do not count (1)
#   SIZES       record sizes and counts ("200:3000000 1024:1000000")
#   BATCHES     batch.size of the producer ("16384 131072"); the first is its default, as are all other settings
#   WIRES       "plaintext", the default, "TLS" or both
#   SYSTEMS     ("Kafka Lograft"); "SDK" is Lograft with its own client, by "lograft perf"
#   BENCH_DIR   where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/runs.sh"
peer=${KAFKA_PEER:?name the directory of a Kafka harness}
export PEER_HOME=${PEER_HOME:-$dir/kafka}
java=$("$home/bin/lograft" --build-tools)/bin/java
systems=${SYSTEMS:-Kafka Lograft}
declare -A address pids
trap 'stop; "$peer/cluster.sh" stop; rm -rf "${PEER_HOME:?}/data"' EXIT

# tool CLASS ARGUMENT…: one of Kafka's tools against $system, in a JVM as Kafka's scripts start it.
tool() {
  "$java" -Xmx512m -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -Dpeer.log=ERROR \
    "-Dlog4j2.configurationFile=$PEER_HOME/log4j2.xml" -cp "$PEER_HOME/libs/*" "org.apache.kafka.tools.$1" \
    --bootstrap-server "${address[$system]}" --topic "$topic" "${client[@]}" "${@:2}" 2>> "$dir/tools.log"
}

# The CPU seconds that the brokers of $system have used.
cpu_seconds() {
  local pid
  for pid in ${pids[$system]}; do sed 's/.*) //' "/proc/$pid/stat"; done \
    | awk -v hz="$(getconf CLK_TCK)" '{ ticks += $12 + $13 } END { print ticks / hz }'
}

# Each prints how many records it got through, and how many a second; the consumer without the time to join its group.
produce() {
  tool ProducerPerformance --num-records "$count" --record-size "$size" --throughput -1 --command-property "batch.size=$batch" \
    | awk '/99.9th/ { print $1, $4 }'
}
consume() { tool ConsumerPerformance --num-records "$count" --hide-header --timeout 30000 | awk -F', *' 'END { print $5, $10 }'; }

# by_sdk produce|consume: the same by Lograft's own client.
by_sdk() {
  local json options=(--records "$count" --security "$security")
  [[ $1 == consume ]] || options+=(--size "$size" --batch-bytes "$batch")
  json=$(perf "$1" "$topic" "${options[@]}")
  echo "$(field records <<< "$json") $(field recordsPerSecond <<< "$json")"
}

# measure produce|consume
measure() {
  local before records rate cpu config="$size B, batches of $((batch / 1024)) KiB, $wire"
  # What Kafka has left in the page cache would else be written during the next test.
  sync
  before=$(cpu_seconds)
  read -r records rate <<< "$(if [[ $system == SDK ]]; then by_sdk "$1"; else "$1"; fi)"
  if [[ $records != "$count" ]]; then
    note "error: $system: $1 got ${records:-none} of $count records through; see $dir/tools.log"
    exit 1
  fi
  cpu=$(awk "BEGIN { print ($(cpu_seconds) - $before) / ($count * $size / 1e9) }")
  note "run $run, $system $1 $config: ${rate%.*} records/s, brokers $cpu CPU s/GB"
  ((run > 0)) || return 0
  row "$system" "$1" "$config" records/s "$rate"
  row "$system" "$1" "$config" "brokers' CPU s/GB" "$cpu"
}

# With TLS both use certificates of one authority, with clients and between brokers, and check every request's rights.
start_both() {
  local properties=$dir/kafka.properties own=$data/security/broker-1
  echo log.segment.delete.delay.ms=1000 > "$properties"
  if [[ $wire == TLS ]]; then
    start --secure
    security=$data/security
    client=(--command-config "$security/client.properties")
    cat "$own/tls.key" "$own/tls.crt" > "$own/both.pem"
    printf '%s\n' listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL ssl.client.auth=required \
      ssl.keystore.type=PEM "ssl.keystore.location=$own/both.pem" ssl.truststore.type=PEM "ssl.truststore.location=$own/ca.crt" \
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer \
      'super.users=User:CN=admin;User:CN=broker-1' >> "$properties"
  else
    start
    security=
    client=()
  fi
  address[Lograft]=127.0.0.1:$((port + 3))
  pids[Lograft]=$(pgrep -f "BrokerMain.*$data/")
  address[SDK]=${address[Lograft]} pids[SDK]=${pids[Lograft]}
  if [[ $systems == *Kafka* ]]; then
    EXTRA_PROPS=$properties "$peer/cluster.sh" start 3 >&2
    address[Kafka]=$("$peer/cluster.sh" bootstrap)
    pids[Kafka]=$(cat "$PEER_HOME"/run/*.pid)
  fi
}

measure_all() {
  for ((run = 1 - ${WARM:-1}; run <= ${RUNS:-3}; run++)); do
    for batch in ${BATCHES:-16384 131072}; do
      for records in ${SIZES:-200:3000000 1024:1000000}; do
        size=${records%:*} count=${records#*:} topic=bench-$batch-${records%:*}-$run
        for system in $systems; do
          tool TopicCommand --create --partitions 6 --replication-factor 3 --config min.insync.replicas=2 > /dev/null
          measure produce
          measure consume
          tool TopicCommand --delete > /dev/null
        done
      done
    done
  done
}

note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); results go to $results"
"$peer/setup.sh" >&2
for wire in ${WIRES:-plaintext}; do
  start_both
  measure_all
  stop
  "$peer/cluster.sh" stop
done
table
