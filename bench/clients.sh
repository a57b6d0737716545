#!/usr/bin/env bash
# Measures a client's own CPU time for a written record of 200 bytes: the packages for Python and Node.js beside
# confluent-kafka and KafkaJS, in turn, against one Lograft broker and a topic with 6 partitions. Prints median, min and max.
# It needs npm, protoc, and a Python with grpcio, protobuf and confluent-kafka.
#
#   RUNS       rounds (5)
#   RECORDS    records in each run (200000)
#   PORT       the first of the broker's ports; by default a free one
#   BENCH_DIR  where data go (target/bench); they are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/clients-$(date +%Y%m%d-%H%M%S).tsv
work=$dir/clients
if ! python=$("$home/examples/python-with" grpc google.protobuf confluent_kafka); then
  note "error: no Python has the clients; apt-get install python3-grpcio python3-protobuf python3-confluent-kafka"
  exit 3
fi

clean_up() {
  [[ -z $port ]] || lograft local stop --dir "$work/data" --port "$port" > /dev/null 2>&1 || true
  rm -rf "$work"
}
trap clean_up EXIT

rm -rf "$work" && mkdir -p "$work/node/@lograft/client"
"$home/client/python/assemble" "$work/python"
archive=$("$home/client/node/build" "$work")
tar -xzf "$archive" -C "$work/node/@lograft/client" --strip-components 1
"$home/examples/kafka/build" node >&2
export PYTHONPATH=$work/python NODE_PATH=$work/node:$home/client/node/node_modules:$home/examples/kafka/node/node_modules

port=${PORT:-}
[[ -n $port ]] || find_ports
lograft local start --brokers 1 --dir "$work/data" --port "$port" --kafka-port $((port + 3)) >&2
lograft topic create written -p 6 >&2
grpc=127.0.0.1:$port
kafka=127.0.0.1:$((port + 3))

# measure LANGUAGE NAME CLIENT ADDRESS
measure() {
  local program=(node "$home/bench/clients/write.cjs") microseconds
  [[ $1 != Python ]] || program=("$python" "$home/bench/clients/write.py")
  microseconds=$("${program[@]}" "$3" "$4" written "${RECORDS:-200000}")
  row "$2" "$1" "CPU time for a record, µs" "$microseconds"
}

for ((round = 0; round < ${RUNS:-5}; round++)); do
  measure Python "lograft" lograft "$grpc"
  measure Python "lograft.aio" asyncio "$grpc"
  measure Python "confluent-kafka" confluent "$kafka"
  measure Node.js "@lograft/client, publish" publish "$grpc"
  measure Node.js "@lograft/client, publishAll" publishAll "$grpc"
  measure Node.js "KafkaJS" kafkajs "$kafka"
done
table
