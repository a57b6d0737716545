#!/usr/bin/env bash
# Keyed records of 200 B at a fixed rate over many partitions, while a consumer group reads them. Nearly every batch then holds one
# record. Prints the writer's latency, the CPU time of the three brokers, and the fsyncs of one. It needs Linux and a C compiler.
#
#   SYSTEMS     "Kafka Lograft SDK": Kafka's client with Kafka and with Lograft, and the SDK with Lograft
#   DISKS       "local cloud": this disk, and one that does 3,000 fsyncs a second, of at least 1 ms each (keyed/slow-disk.c)
#   PARTITIONS  a case for each count ("1 100 1000")
#   RATE        records a second (5000)
#   RUNS        rounds through the cases (3)
#   WARM_UP     rounds with 100 partitions before those, for the JIT compilers (2)
#   LEAD        seconds of load before each measurement (5)
#   WINDOW      seconds that are measured in each round (15)
#   BENCH_DIR   where data and results go (target/bench); data are deleted in the end
#
# Brokers take their settings from the environment, so LOGRAFT_LOG_JOURNAL_BYTES=0 shows what the journal saves.
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/keyed-$(date +%Y%m%d-%H%M%S).tsv
systems=${SYSTEMS:-${peer:+Kafka Lograft} SDK}
work=$dir/keyed
peer_classes=$work/classes

build() {
  local shared=("$home/bench/keyed/KeyedLoad.java" "$home/bench/peers/PacedWrites.java")
  rm -rf "$work"
  mkdir -p "$peer_classes" "$work/counts"
  cc -O2 -Wall -shared -fPIC -o "$work/slow-disk.so" "$home/bench/keyed/slow-disk.c" -ldl
  "$jdk/bin/javac" -proc:none -d "$peer_classes" -cp "$sdk_jars" "${shared[@]}" "$home/bench/keyed/SdkKeyed.java"
  [[ -n $peer ]] || return 0
  "$peer/setup.sh" >&2
  "$jdk/bin/javac" -proc:none -d "$peer_classes" -cp "$PEER_HOME/libs/*" "${shared[@]}" "$home/bench/keyed/KafkaKeyed.java"
}

# on_disk COMMAND…: the processes that it starts have $disk.
on_disk() {
  local iops=0 micros=0
  [[ $disk == local ]] || iops=3000 micros=1000
  LD_PRELOAD=$work/slow-disk.so SLOW_DISK_COUNTS=$work/counts SLOW_DISK_IOPS=$iops SLOW_DISK_MICROS=$micros "$@"
}

# measure SYSTEM PIDS CLIENT…: the client's command ends with the brokers' address.
measure() {
  local rounds=() round=0 i partitions topic p50 p99 cores fsyncs what
  for ((i = 0; i < ${WARM_UP:-2}; i++)); do rounds+=("$1-100:100"); done
  for ((i = 0; i < ${RUNS:-3}; i++)); do
    for partitions in ${PARTITIONS:-1 100 1000}; do rounds+=("$1-$partitions:$partitions"); done
  done
  "${@:3}" "$(paste -sd, <<< "$2")" "$work/counts" "${RATE:-5000}" "${LEAD:-5}" "${WINDOW:-15}" "${rounds[@]}" \
    | while read -r topic p50 p99 cores fsyncs; do
    ((++round > ${WARM_UP:-2})) || continue
    what="$disk disk, ${topic##*-} partitions"
    row "$1" "$what" "p50 ms" "$p50"
    row "$1" "$what" "p99 ms" "$p99"
    row "$1" "$what" "brokers' cores" "$cores"
    row "$1" "$what" "fsyncs a second of a broker" "$fsyncs"
  done
}

# Each system gets new brokers, in a subshell that stops them.
run_system() (
  set -e
  case $1 in
    Kafka)
      on_disk start_kafka
      measure "$1" "$(cat "$PEER_HOME"/run/*.pid)" kafka_java KafkaKeyed "$("$peer/cluster.sh" bootstrap)"
      ;;
    Lograft)
      on_disk start_three "$work/data"
      measure "$1" "$brokers_pids" kafka_java KafkaKeyed "127.0.0.1:$((port + 3))"
      ;;
    SDK)
      on_disk start_three "$work/data"
      measure "$1" "$brokers_pids" sdk_java SdkKeyed "127.0.0.1:$port"
      ;;
    *) note "error: SYSTEMS may have Kafka, Lograft and SDK, not $1"; exit 2 ;;
  esac
)

build
failures=0
# A system that cannot keep up must not cost the figures of the others.
set +e
for disk in ${DISKS:-local cloud}; do
  for system in $systems; do
    run_system "$system"
    # shellcheck disable=SC2181  # in a condition, the subshell would continue after a failed command
    (($? == 0)) || { note "error: $system on the $disk disk has not finished all its rounds"; ((++failures)); }
  done
done
[[ ! -f $results ]] || table
((failures == 0))
