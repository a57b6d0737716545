# NATS JetStream for systems.sh; to be sourced. The system "NATS" has the server's defaults. "NATS-fsync" is a second cluster, with
# `sync_interval: always`.
# shellcheck shell=bash disable=SC2034,SC2154  # it shares its variables with systems.sh
nats_server=${NATS_SERVER:-$(PATH=$PATH:/usr/sbin type -P nats-server || true)}
nats_home=$dir/nats
nats_client_version=2.26.4
nats_client=$nats_home/jnats-$nats_client_version.jar
nats_pids=()

# nats_can_run SYSTEM: says why not, if the server is missing or too old for it.
nats_can_run() {
  if [[ ! -x $nats_server ]]; then
    note "$1 is left out: install nats-server, or set NATS_SERVER to the program"
  elif [[ $1 == NATS-fsync && $("$nats_server" --version) =~ \ v2\.[0-9]\. ]]; then
    note "$1 is left out: sync_interval needs version 2.10, and this is $("$nats_server" --version)"
  else
    return 0
  fi
  return 1
}

# start_nats SYSTEM: three new servers on loopback. A new cluster of version 2.10 sometimes has "no suitable peers" for three replicas
# for over a minute, although all servers are healthy. Such a cluster is replaced.
start_nats() {
  [[ -f $nats_client ]] || mvn -B -q -f "$home/bench/kafka/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    "-Dartifact=io.nats:jnats:$nats_client_version" "-DoutputDirectory=$nats_home" >&2
  "$jdk/bin/javac" -d "$peer_classes" -cp "$nats_client" "$home"/bench/peers/{NatsLoad,PacedWrites}.java
  for _ in {1..5}; do
    start_nats_servers "$1"
    if system=$1 topic=probe partitions=1 nats_tool create 3; then
      system=$1 topic=probe partitions=1 nats_tool delete
      note "3 servers of $1 have started ($("$nats_server" --version))"
      return 0
    fi
    note "the servers of $1 are replaced"
    # shellcheck disable=SC2086  # a word for each process
    { kill ${pids[$1]}; wait ${pids[$1]}; } || true
  done
  return 1
}

start_nats_servers() {
  local port id own=$nats_home/data/$1 always='' started=() addresses=()
  [[ $1 != NATS-fsync ]] || always='sync_interval: always'
  find_ports
  rm -rf "$own" "$nats_home/$1"-?.log
  mkdir -p "$own"
  for id in 1 2 3; do
    cat > "$own/$id.conf" << END
server_name: server-$id
listen: 127.0.0.1:$((port + id))
http: 127.0.0.1:$((port + 20 + id))
jetstream {
  store_dir: "$own/$id"
  $always
}
cluster {
  name: bench
  listen: 127.0.0.1:$((port + 10 + id))
  routes: [nats://127.0.0.1:$((port + 11 + id % 3)), nats://127.0.0.1:$((port + 11 + (id + 1) % 3))]
}
END
    "$nats_server" --config "$own/$id.conf" > "$nats_home/$1-$id.log" 2>&1 < /dev/null &
    started+=($!) nats_pids+=($!) addresses+=("127.0.0.1:$((port + id))")
  done
  for id in 1 2 3; do await_nats "$1" "$id" $((port + 20 + id)); done
  address[$1]=$(IFS=,; echo "${addresses[*]}") pids[$1]=${started[*]} directory[$1]=$own
}

# await_nats SYSTEM ID HTTP_PORT: waits a minute at most until the server has caught up with the cluster's metadata.
await_nats() {
  for _ in {1..300}; do
    if curl -fs -o /dev/null "http://127.0.0.1:$3/healthz"; then return 0; fi
    sleep 0.2
  done
  note "error: server $2 of $1 has not joined its cluster; see $nats_home/$1-$2.log"
  return 1
}

stop_nats() {
  ((${#nats_pids[@]})) || return 0
  kill "${nats_pids[@]}" 2> /dev/null || true
  wait "${nats_pids[@]}" 2> /dev/null || true
  nats_pids=()
  rm -rf "$nats_home/data"
}

# nats_tool ACTION ARGUMENT…: with the heap of Kafka's tools.
nats_tool() {
  "$java" -Xmx512m -cp "$peer_classes:$nats_client" NatsLoad "${address[$system]}" "$topic" "$partitions" "$@" 2>> "$dir/tools.log" \
    || { note "error: $system: $1 failed; see $dir/tools.log"; return 1; }
}

nats_write() { paced_write nats_tool write; }
nats_read() { timed nats_tool read "$count" | awk '{ print $2, $3, $1 }'; }
