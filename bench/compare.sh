#!/usr/bin/env bash
# Measures three brokers of Lograft and three of Kafka in turn, on this machine. Both are warmed until their rate stands still.
# Lograft fsyncs, Kafka does not. Two cases also run on Kafka with fsync, and on NATS JetStream without and with fsync.
# Prints median, min and max of each figure, and draws the rates.
#
#   KAFKA_PEER  "none" measures Lograft alone, with its own client. By default the scripts in bench/kafka fetch and run Kafka
#   RUNS        rounds through all cases (3)
#   CASES       regular expression for the names of the cases below that run (all)
#   TESTS       the same for the tests of a case, but for its first, which always runs (all)
#   SYSTEMS     ("Kafka Lograft SDK Kafka-fsync NATS NATS-fsync"): "Lograft" has Kafka's client, "SDK" its own
#   NATS_SERVER the program (nats-server on the PATH). Without it NATS is left out, and "NATS-fsync" needs version 2.10
#   WARM_UP     "no" skips the warm-up, which is good only for trying the script
#   WIRES       "plaintext", the default, "TLS" or both
#   SCALE       percent of the records of each case (100)
#   BENCH_DIR   where data and results go (target/bench); data are deleted in the end
# shellcheck disable=SC2154  # set_case assigns the settings
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
: "${SYSTEMS:=Kafka Lograft SDK Kafka-fsync NATS NATS-fsync}"
# shellcheck source-path=SCRIPTDIR
. "$home/bench/systems.sh"
results=$dir/results-$(date +%Y%m%d-%H%M%S).tsv
trap stop_all EXIT

# Name | how it differs from `usual`. The first test of each fills the topic that the others read.
usual='size=1024 count=300000 batch=131072 partitions=6 replicas=3 codec=none keyed= rate= linger=0 warm=0 pinned= tests=produce only=Kafka,SDK also='
readonly everyone=only=Kafka,Lograft,SDK more_peers=also=Kafka-fsync,NATS,NATS-fsync
cases="100 B | size=100 count=4000000 tests=produce,consume
200 B | size=200 count=3000000 tests=produce,consume $everyone
1 KiB | count=800000 tests=produce,consume,consume_cold,consume_beside_writes $everyone $more_peers
10 KiB | size=10240 count=60000 tests=produce,consume
200 B, batches of 16 KiB | size=200 count=2000000 batch=16384 tests=produce,consume only=Kafka,Lograft
1 KiB, batches of 16 KiB | count=400000 batch=16384 tests=produce,consume only=Kafka,Lograft
1 KiB, warm client | warm=600000
1 KiB, keyed | keyed=yes
1 KiB of text, lz4 | codec=lz4
1 KiB of text, zstd | codec=zstd
1 KiB, 1 partition | partitions=1
1 KiB, 100 partitions | partitions=100
1 KiB, 1,000 partitions | partitions=1000
1 KiB, 1 replica | replicas=1
1 KiB, 1 core | count=800000 pinned=yes tests=produce,consume
1 KiB, 2,000 a second | rate=2000 warm=10000 count=16000 tests=latency $more_peers
1 KiB, 2,000 a second, linger 2 ms | rate=2000 linger=2 warm=10000 count=16000 tests=latency
1 KiB, 2,000 a second, linger 5 ms | rate=2000 linger=5 warm=10000 count=16000 tests=latency
1 KiB, 10,000 a second | rate=10000 warm=50000 count=80000 tests=latency"

# The systems under `also` run only these tests, each with this percentage of the case's records, so that a round stays short.
# NATS-fsync writes too few records to time their reading.
declare -A percent=(
  [Kafka-fsync produce]=100 [Kafka-fsync consume]=100 [Kafka-fsync latency]=100
  [NATS produce]=20 [NATS consume]=20 [NATS latency]=100
  [NATS-fsync produce]=1 [NATS-fsync latency]=25
)

# figure NAME VALUE: of the test that runs; not kept during the warm-up.
figure() {
  ((run == 0)) || printf '%s\t%s\t%s\t%s\t%s\n' "${test//_/ }" "$name${wire_name}" "$system" "$1" "$2" >> "$results"
}

calculate() { awk "BEGIN { print $1 }"; }

# measure write_records|read_records: sets `per_second`, the latencies, and the CPU seconds of brokers and client.
measure() {
  local before records
  # What Kafka has left in the page cache would else be written during this test.
  sync
  before=$(brokers_cpu_seconds)
  [[ -z $pinned ]] || run_on "${all_cores%%[,-]*}"
  read -r records per_second client_cpu p50 p99 p999 <<< "$("$1")"
  [[ -z $pinned ]] || run_on "$all_cores"
  if [[ ! $records =~ ^[0-9]+$ ]] || ((records < count)); then
    note "error: $system: $test of $name got ${records:-none} of $count records through; see $dir/tools.log"
    exit 1
  fi
  brokers_cpu=$(calculate "$(brokers_cpu_seconds) - $before")
  note "round $run, $test $name$wire_name, $system: ${per_second%.*} records/s, brokers $brokers_cpu CPU s"
}

rate_and_costs() {
  figure records/s "$per_second"
  figure "brokers' CPU s/GB" "$(calculate "$brokers_cpu / (($warm + $count) * $size / 1e9)")"
  [[ $client_cpu == - ]] || figure "client's CPU s/GB" "$(calculate "$client_cpu / ($count * $size / 1e9)")"
}

produce() { measure write_records; rate_and_costs; }
consume() { measure read_records; rate_and_costs; }

# Some machines drop clean pages after seconds without use, and Lograft's are clean as soon as they are acknowledged.
read_into_memory() { measure read_records; }

consume_cold() {
  forget_cached_segments
  consume
}

consume_beside_writes() {
  local writer
  set -m # The writer gets a process group, which ends as a whole.
  rate=10000 count=10000000 write_records > /dev/null &
  writer=$!
  set +m
  sleep 3
  measure read_records
  kill -- "-$writer"
  wait "$writer" || true
  figure records/s "$per_second"
}

latency() {
  measure write_records
  figure "p50 ms" "$p50"
  figure "p99 ms" "$p99"
  figure "p99.9 ms" "$p999"
  figure "brokers' cores" "$(calculate "$brokers_cpu / (($warm + $count) / $rate)")"
}

# set_case SETTING…
set_case() {
  local setting
  for setting in $usual "$@"; do declare -g "$setting"; done
  count=$((count * ${SCALE:-100} / 100)) warm=$((warm * ${SCALE:-100} / 100))
}

# run_test: `test` on `system`, with that system's share of the records.
run_test() {
  local share=100
  [[ ,$also, != *,$system,* ]] || share=${percent[$system ${test/read_into_memory/consume}]:-0}
  ((share == 0)) || topic=bench-$topics-$system count=$((count * share / 100)) warm=$((warm * share / 100)) "$test"
}

# The systems take turns after each test, as the speed of a shared machine changes from minute to minute. A read is over in a
# second or two, so it is repeated.
run_case() {
  local first=${tests%%,*} others=() entered=() test_name
  for test_name in ${tests//,/ }; do
    [[ $test_name =~ ${TESTS:-.} ]] || continue
    case $test_name in
      consume) others+=(read_into_memory consume consume consume) ;;
      "$first") ;;
      *) others+=("$test_name") ;;
    esac
  done
  ((++topics))
  for system in $systems; do
    [[ ,$only,$also, == *,$system,* && -n ${pids[$system]} ]] || continue
    topic=bench-$topics-$system
    create_topic
    test=$first run_test
    if ((${#others[@]})); then entered+=("$system"); else delete_topic; fi
  done
  for test in "${others[@]}"; do
    ((${#entered[@]})) || break
    for system in "${entered[@]}"; do run_test; done
    entered=("${entered[@]:1}" "${entered[0]}")
  done
  for system in "${entered[@]}"; do topic=bench-$topics-$system delete_topic; done
}

# Until a third or later round is no more than 5 % faster than the best before it. With fewer records the start of the client
# would hide that the brokers are still getting faster.
warm_up() {
  local best=0 round written
  run=0 name=warm-up
  SCALE=100 set_case count=600000
  for round in {1..10}; do
    topic=bench-$((++topics))
    create_topic
    test=produce batch=16384 count=$((count / 4)) produce
    test=produce produce
    written=${per_second%.*}
    test=consume consume
    delete_topic
    ((round < 3 || written * 100 > best * 105)) || return 0
    ((written < best)) || best=$written
  done
  note "warning: $system is still getting faster"
}

topics=0
note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); results go to $results"
for wire in ${WIRES:-plaintext}; do
  wire_name=
  [[ $wire == plaintext ]] || wire_name=", $wire"
  start_all
  for system in $systems; do
    # NATS has no JIT compiler, and Kafka-fsync shares its brokers with Kafka.
    [[ ${WARM_UP:-} == no || $system == NATS* || ($system == Kafka-fsync && " $systems " == *" Kafka "*) ]] || warm_up
  done
  for ((run = 1; run <= ${RUNS:-3}; run++)); do
    while IFS='|' read -r name settings <&3; do
      name=${name% }
      [[ $name =~ ${CASES:-.} ]] || continue
      # shellcheck disable=SC2086  # a word for each setting
      set_case $settings
      run_case
    done 3<<< "$cases"
    # Each goes first in turn: memory that a deleted topic has just freed is cheaper to write to than other.
    read -r first_system other_systems <<< "$systems"
    systems=${other_systems:+$other_systems }$first_system
  done
  stop_all
done
"$java" "$home/bench/Report.java" "$results" "${results%.tsv}.svg"
