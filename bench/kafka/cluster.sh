#!/usr/bin/env bash
# Runs Apache Kafka on loopback, for the benchmarks. Each node is a broker and a controller. Run setup.sh first.
#
#   cluster.sh start N        stops what runs, deletes its data, and starts N new nodes
#   cluster.sh stop           SIGTERM to all nodes, and SIGKILL after 20 s
#   cluster.sh kill-9 ID      SIGKILL to one node
#   cluster.sh stop-node ID   SIGTERM to one node
#   cluster.sh start-node ID  starts a node again, after its former process has ended
#   cluster.sh bootstrap      prints the nodes' addresses
#
#   PEER_HOME       as for setup.sh
#   PEER_JAVA_HOME  the JDK (the one that builds Lograft)
#   HEAP            of each node (1g)
#   EXTRA_PROPS     a file whose lines are added to each node's server.properties
set -euo pipefail
here=$(cd -P "$(dirname "$0")" && pwd)
PEER_HOME=${PEER_HOME:-$here/../../target/bench/kafka}
run=$PEER_HOME/run logs=$PEER_HOME/logs data=$PEER_HOME/data
readonly cluster_id=MkU3OEVBNTcwNTJENDM2Qg
mkdir -p "$run" "$logs" "$data"

client_address() { echo "127.0.0.1:$((27191 + $1))"; }
controller_address() { echo "127.0.0.1:$((27291 + $1))"; }
is_alive() { [[ -f $run/$1.pid ]] && kill -0 "$(< "$run/$1.pid")" 2> /dev/null; }
ids() { find "$run" -name '*.pid' -exec basename {} .pid \; ; }

# Sets `kafka` to the command that runs a class of Kafka's, with JVM options and the class still to be added.
find_kafka() {
  kafka=("${PEER_JAVA_HOME:-$("$here/../../bin/lograft" --build-tools)}/bin/java"
    "-Dlog4j2.configurationFile=$PEER_HOME/log4j2.xml" -cp "$PEER_HOME/libs/*")
}

# properties ID COUNT: the settings of Kafka's own server.properties, with replicated internal topics.
properties() {
  local replicas=$(($2 < 3 ? $2 : 3)) voters='' i
  for ((i = 1; i <= $2; i++)); do voters+=${voters:+,}$i@$(controller_address "$i"); done
  cat << END
process.roles=broker,controller
node.id=$1
controller.quorum.voters=$voters
listeners=PLAINTEXT://$(client_address "$1"),CONTROLLER://$(controller_address "$1")
advertised.listeners=PLAINTEXT://$(client_address "$1")
inter.broker.listener.name=PLAINTEXT
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
log.dirs=$data/$1
num.network.threads=3
num.io.threads=8
socket.send.buffer.bytes=102400
socket.receive.buffer.bytes=102400
socket.request.max.bytes=104857600
num.partitions=1
offsets.topic.replication.factor=$replicas
transaction.state.log.replication.factor=$replicas
transaction.state.log.min.isr=$((replicas > 1 ? 2 : 1))
share.coordinator.state.topic.replication.factor=$replicas
share.coordinator.state.topic.min.isr=$((replicas > 1 ? 2 : 1))
END
  [[ -z ${EXTRA_PROPS:-} ]] || cat "$EXTRA_PROPS"
}

# With the JVM options that kafka-server-start.sh gives.
start_node() {
  local heap=${HEAP:-1g}
  ulimit -n "$(ulimit -Hn)" 2> /dev/null || true
  setsid nohup "${kafka[@]}" "-Xms$heap" "-Xmx$heap" -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
    -XX:+ExplicitGCInvokesConcurrent -Djava.awt.headless=true kafka.Kafka "$data/$1.properties" >> "$logs/$1.log" 2>&1 < /dev/null &
  echo $! > "$run/$1.pid"
}

# await_end ID…: kills the nodes that still run after 20 s.
await_end() {
  local id deadline=$((SECONDS + 20))
  for id in "$@"; do
    while is_alive "$id" && ((SECONDS < deadline)); do sleep 0.1; done
    if is_alive "$id"; then kill -9 "$(< "$run/$id.pid")"; fi
    rm -f "$run/$id.pid"
  done
}

stop_all() {
  local id running
  mapfile -t running < <(ids)
  for id in "${running[@]}"; do
    if is_alive "$id"; then kill "$(< "$run/$id.pid")"; fi
  done
  await_end "${running[@]}"
}

start_all() {
  local id job deadline
  stop_all
  rm -rf "${data:?}"/* "$logs"/*.log
  echo "$1" > "$run/count"
  for ((id = 1; id <= $1; id++)); do
    properties "$id" "$1" > "$data/$id.properties"
    "${kafka[@]}" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dpeer.log=WARN kafka.tools.StorageTool format \
      -t "$cluster_id" -c "$data/$id.properties" > "$logs/$id.format.log" 2>&1 &
  done
  for job in $(jobs -p); do wait "$job" || fail "Kafka's directories could not be formatted"; done
  for ((id = 1; id <= $1; id++)); do start_node "$id"; done
  deadline=$((SECONDS + 180))
  for ((id = 1; id <= $1; id++)); do
    until grep -qs 'Kafka Server started' "$logs/$id.log"; do
      if ! is_alive "$id" || ((SECONDS > deadline)); then fail "Kafka's node $id has not started"; fi
      sleep 0.2
    done
  done
  echo "$1 nodes of Kafka have started"
}

fail() {
  stop_all
  echo "error: $1; see $logs" >&2
  exit 1
}

case ${1:-} in
  start) find_kafka; start_all "${2:?the number of nodes}" ;;
  stop) stop_all ;;
  kill-9) kill -9 "$(< "$run/${2:?the node}.pid")" ;;
  stop-node) kill "$(< "$run/${2:?the node}.pid")" ;;
  start-node) find_kafka; await_end "${2:?the node}"; start_node "$2" ;;
  bootstrap) for ((id = 1; id <= $(< "$run/count"); id++)); do client_address "$id"; done | paste -sd , ;;
  *) sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; exit 2 ;;
esac
