# The clusters and load tools of compare.sh; to be sourced. The functions work on $system, by the settings of the present case.
# shellcheck shell=bash disable=SC2034,SC2154  # it shares its variables with compare.sh
data=$dir/data
systems=SDK
[[ -z $peer ]] || systems=${SYSTEMS:-Kafka Lograft SDK}
all_cores=$(taskset -cp $$ | sed 's/.* //')
peer_classes=$dir/peer-classes
declare -A address pids directory
# shellcheck source-path=SCRIPTDIR
. "$home/bench/nats.sh"

# With TLS both use certificates of one authority, with clients and between brokers, and check every request's rights. NATS runs
# only in plaintext. A system that is left out has no `pids`.
start_all() {
  local system properties=$dir/kafka.properties own=$data/security/broker-1 secure=()
  [[ $wire != TLS ]] || secure=(--secure)
  find_ports
  rm -rf "$data"
  lograft local start --brokers 3 --dir "$data" --port "$port" "${secure[@]}" >&2
  printf '%s\n' log.segment.delete.delay.ms=1000 group.initial.rebalance.delay.ms=0 > "$properties"
  security='' client=()
  if [[ $wire == TLS ]]; then
    security=$data/security
    client=(--command-config "$security/client.properties")
    cat "$own/tls.key" "$own/tls.crt" > "$own/both.pem"
    printf '%s\n' listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL ssl.client.auth=required \
      ssl.keystore.type=PEM "ssl.keystore.location=$own/both.pem" ssl.truststore.type=PEM "ssl.truststore.location=$own/ca.crt" \
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer \
      'super.users=User:CN=admin;User:CN=broker-1' >> "$properties"
  fi
  address[Lograft]=127.0.0.1:$((port + 3))
  pids[Lograft]=$(pgrep -f "BrokerMain.*$data/") directory[Lograft]=$data
  pids[SDK]=${pids[Lograft]} directory[SDK]=$data
  if [[ -n $peer ]]; then
    "$peer/setup.sh" >&2
    "$jdk/bin/javac" -proc:none -d "$peer_classes" -cp "$PEER_HOME/libs/*" "$home"/bench/peers/{KafkaWrites,PacedWrites}.java
  fi
  if [[ $systems == *Kafka* ]]; then
    EXTRA_PROPS=$properties "$peer/cluster.sh" start 3 >&2
    address[Kafka]=$("$peer/cluster.sh" bootstrap)
    pids[Kafka]=$(cat "$PEER_HOME"/run/*.pid) directory[Kafka]=$PEER_HOME/data
    # The same brokers: flush.messages is a setting of the topic.
    address[Kafka-fsync]=${address[Kafka]} pids[Kafka-fsync]=${pids[Kafka]} directory[Kafka-fsync]=${directory[Kafka]}
  fi
  for system in $systems; do
    [[ $system == NATS* ]] || continue
    pids[$system]=
    if [[ $wire != TLS ]] && nats_can_run "$system"; then start_nats "$system"; fi
  done
  # Lines of the sample log, joined and cut to 1 KiB: the tools' own records cannot be compressed.
  tr '\n' ' ' < "$home/docs/samples/dpkg.log" | fold -b -w 1024 | sed '$d' > "$dir/text"
}

stop_all() {
  local job
  for job in $(jobs -p); do kill -- "-$job" 2> /dev/null || true; done
  stop_nats
  [[ -n $port ]] || return 0
  lograft local stop --dir "$data" --port "$port" > /dev/null 2>&1 || true
  [[ -z $peer ]] || "$peer/cluster.sh" stop
  rm -rf "$data" "${PEER_HOME:?}/data"
  port=
}

brokers_cpu_seconds() {
  # shellcheck disable=SC2086  # a word for each process
  cpu_ms ${pids[$system]} | awk '{ printf "%.2f\n", $1 / 1000 }'
}

# run_on CORES: for the brokers, and for the clients that are started from now on.
run_on() {
  local pid
  for pid in ${pids[$system]} $$; do
    # Twice, as taskset gives up at a thread that ends meanwhile.
    taskset -acp "$1" "$pid" &> /dev/null || taskset -acp "$1" "$pid" > /dev/null
  done
}

forget_cached_segments() {
  sync
  find "${directory[$system]}" -path "*/$topic-*/*.log" -exec dd if={} iflag=nocache count=0 status=none \;
}

# kafka_tool CLASS ARGUMENT…
kafka_tool() {
  kafka_java "org.apache.kafka.tools.$1" --bootstrap-server "${address[$system]}" --topic "$topic" "${client[@]}" "${@:2}" 2>> "$dir/tools.log"
}

create_topic() {
  local minimum=min.insync.replicas=$((replicas > 1 ? 2 : 1)) flush=()
  [[ $system != Kafka-fsync ]] || flush=(--config flush.messages=1)
  case $system in
    Kafka*) kafka_tool TopicCommand --create --partitions "$partitions" --replication-factor "$replicas" --config "$minimum" "${flush[@]}" ;;
    NATS*) nats_tool create "$replicas" ;;
    *) lograft --security "$security" topic create "$topic" -p "$partitions" -r "$replicas" -c "$minimum" ;;
  esac > /dev/null
  await_calm
}

delete_topic() {
  case $system in
    Kafka*) kafka_tool TopicCommand --delete ;;
    NATS*) nats_tool delete ;;
    *) lograft --security "$security" topic delete "$topic" ;;
  esac > /dev/null
  await_calm
}

# Brokers make and delete many partitions long after they have answered; that must not count for the next test.
await_calm() {
  local before
  ((partitions > 6)) || return 0
  for _ in {1..60}; do
    before=$(brokers_cpu_seconds)
    sleep 2
    if awk "BEGIN { exit $(brokers_cpu_seconds) - $before > 0.5 }"; then return 0; fi
  done
}

# Both print: records, records a second, the client's CPU seconds ("-" if unknown), and a writer's p50, p99 and p99.9 in ms.
write_records() {
  case $system in
    SDK) sdk_write ;;
    NATS*) nats_write ;;
    *) if [[ -n $rate ]]; then paced_write kafka_paced; else kafka_write; fi ;;
  esac
}

read_records() {
  case $system in
    SDK) sdk_perf consume ;;
    NATS*) nats_read ;;
    *) kafka_read ;;
  esac
}

sdk_write() {
  local options=(--batch-bytes "$batch" --compression "$codec" --warm-up-records "$warm" ${keyed:+--keyed})
  [[ -z $rate ]] || options+=(--rate "$rate" --linger-min-ms "$linger")
  if [[ $codec == none ]]; then options+=(--size "$size"); else options+=(--file "$dir/text"); fi
  sdk_perf produce "${options[@]}"
}

# With the heap of Kafka's tools.
sdk_perf() {
  local json field
  json=$(LOGRAFT_JAVA_OPTS="${LOGRAFT_JAVA_OPTS:-} -Xmx512m" lograft --security "$security" --output json \
    perf "$1" "$topic" --records "$count" "${@:2}" 2>> "$dir/tools.log")
  for field in records recordsPerSecond client p50 p99 p999; do
    json_number "$field" "$json"
  done | paste -sd ' '
}

# timed COMMAND…: its last line, behind its CPU seconds.
timed() {
  local TIMEFORMAT='%U %S'
  { time "$@"; } 2>&1 | tail -n 2 | awk 'NR == 1 { last = $0 } END { print $1 + $2, last }'
}

# paced_write COMMAND…: runs a tool that takes the arguments of peers/PacedWrites.java.
paced_write() {
  timed "$@" "$warm" "$count" "${rate:-0}" "$size" | awk -v warm="$warm" '{ print $2, $3, (warm ? "-" : $1), $4, $5, $6 }'
}

kafka_paced() {
  local properties=$dir/producer.properties
  {
    [[ -z $security ]] || cat "$security/client.properties"
    printf '%s\n' "bootstrap.servers=${address[$system]}" "batch.size=$batch" "linger.ms=$linger"
  } > "$properties"
  kafka_java KafkaWrites "$properties" "$topic" "$@" 2>> "$dir/tools.log"
}

# All settings but these are the producer's defaults.
kafka_write() {
  local options=(--num-records $((warm + count)) --warmup-records "$warm" --throughput -1)
  if [[ $codec == none ]]; then options+=(--record-size "$size"); else options+=(--payload-file "$dir/text"); fi
  timed kafka_tool ProducerPerformance "${options[@]}" ${keyed:+--key-distribution range --record-key-range 65536} \
    --command-property "batch.size=$batch" "compression.type=$codec" \
    | awk -v warm="$warm" '{ sub(/steady state /, ""); print $2, $5, (warm ? "-" : $1), $17, $23, $26 }'
}

# Without the time to join the group. The tool would draw one of 100,000 names for that, and find nothing to read when one recurs.
kafka_read() {
  timed kafka_tool ConsumerPerformance --num-records "$count" --group "bench-$(date +%s%N)" --hide-header --timeout 30000 \
    | awk -F', *' '{ print $5, $10, $1 + 0 }'
}
