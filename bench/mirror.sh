#!/usr/bin/env bash
# Measures how fast a backlog in one Kafka broker reaches one Lograft broker: by a mirror, and by MirrorMaker 2. The time
# runs from the start of the copying until the target has every record. MirrorMaker needs a while to start, so the time from
# the first record on is given too. The CPU time is that of all processes: the source, the target, and MirrorMaker. Each
# run has a new target. MirrorMaker compresses with the source's codec, and has larger batches than its default.
#
#   RECORDS    in the backlog, of about 200 bytes each (5000000)
#   CODEC      of the backlog (lz4)
#   RUNS       of each system (2); each goes first in turn
#   MM_VERSION of MirrorMaker (4.3.1, because Maven has none for Kafka 4.4.0)
#   BENCH_DIR  where data and results go (target/bench); data are deleted in the end
set -euo pipefail

# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/mirror-$(date +%Y%m%d-%H%M%S).tsv
records=${RECORDS:-5000000} codec=${CODEC:-lz4} partitions=6
work=$dir/mirror-data
[[ -n $peer ]] || { note "error: this benchmark needs Kafka"; exit 2; }

# The records that the target has appended to the topic. Asking over HTTP costs it almost nothing.
copied() {
  curl -fsS "http://127.0.0.1:$((port + 2))/metrics?detail=topic" \
    | awk '/^lograft_topic_produced_records_total\{topic="backlog"\}/ { sum += $2 } END { printf "%d\n", sum }'
}

start_mirror_maker() {
  cat > "$work/mm2.properties" << END
clusters = kafka, lograft
kafka.bootstrap.servers = $source
lograft.bootstrap.servers = 127.0.0.1:$((port + 3))
kafka->lograft.enabled = true
kafka->lograft.topics = backlog
replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy
tasks.max = $(nproc)
emit.heartbeats.enabled = false
lograft.producer.compression.type = $codec
lograft.producer.batch.size = 262144
END
  printf '%s = 1\n' replication.factor {checkpoints,heartbeats,offset-syncs}.topic.replication.factor \
    {offset,status,config}.storage.replication.factor >> "$work/mm2.properties"
  "$java" -Xmx1g -Dpeer.log=ERROR "-Dlog4j2.configurationFile=$PEER_HOME/log4j2.xml" -cp "$dir/mirror-maker/libs/*" \
    org.apache.kafka.connect.mirror.MirrorMaker "$work/mm2.properties" --clusters lograft > "$dir/mirror-maker.log" 2>&1 &
  copier=$!
}

# measure SYSTEM
measure() (
  copier=
  trap '[[ -z $copier ]] || kill -9 "$copier"; lograft local stop --dir "$work/target" --port "$port" > /dev/null 2>&1; rm -rf "$work/target"' EXIT
  find_ports
  lograft local start --brokers 1 --dir "$work/target" --port "$port" >&2
  target_pid=$(cut -d' ' -f1 "$work/target/broker-1/process")
  source_before=$(cpu_ms "$source_pid") target_before=$(cpu_ms "$target_pid") started=$(now_ms) first=
  if [[ $1 == Mirror ]]; then lograft mirror create bench --from "$source" --topic backlog >&2; else start_mirror_maker; fi
  while true; do
    count=$(copied)
    if ((count > 0)); then first=${first:-$(now_ms)}; fi
    ((count < records)) || break
    (($(now_ms) - started < 180000)) || { note "error: $1 has copied $count of $records records in 180 s"; exit 1; }
    sleep 0.2
  done
  ended=$(now_ms)
  at_source=$(($(cpu_ms "$source_pid") - source_before)) at_target=$(($(cpu_ms "$target_pid") - target_before)) between=0
  [[ -z $copier ]] || between=$(cpu_ms "$copier")
  # The mirror may begin before its command has ended, so all of its time counts.
  [[ -n $copier ]] || first=$started
  what="$records records, $codec"
  row "$1" "$what" "catch-up (ms)" $((ended - started))
  row "$1" "$what" "from the first record (ms)" $((ended - first))
  row "$1" "$what" "CPU of all (ms)" $((at_source + at_target + between))
  row "$1" "$what" "CPU of the source (ms)" "$at_source"
  row "$1" "$what" "CPU of the target (ms)" "$at_target"
)

trap '"$peer/cluster.sh" stop; rm -rf "${PEER_HOME:?}/data" "$work"' EXIT
rm -rf "$work"
mkdir -p "$work"
"$peer/setup.sh" >&2
PEER_HOME=$dir/mirror-maker KAFKA_VERSION=${MM_VERSION:-4.3.1} WITH_MIRROR_MAKER=1 "$peer/setup.sh" >&2
"$peer/cluster.sh" start 1 >&2
source=$("$peer/cluster.sh" bootstrap)
source_pid=$(< "$PEER_HOME/run/1.pid")
note "machine: $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg); results go to $results"

awk 'BEGIN { srand(1); for (i = 0; i < 20000; i++) {
  printf "{\"order\":%d,\"customer\":\"c-%d\",\"state\":\"paid\",\"currency\":\"EUR\",\"items\":[", rand() * 1e9, rand() * 1e6
  for (j = 0; j < 4; j++) printf "%s{\"sku\":\"s-%d\",\"cents\":%d}", j ? "," : "", rand() * 1e6, rand() * 1e4
  print "]}" } }' > "$work/payloads"
kafka_java org.apache.kafka.tools.TopicCommand --bootstrap-server "$source" --create --topic backlog --partitions "$partitions" >&2
kafka_java org.apache.kafka.tools.ProducerPerformance --bootstrap-server "$source" --topic backlog --num-records "$records" \
  --throughput -1 --payload-file "$work/payloads" --command-property "compression.type=$codec" batch.size=65536 linger.ms=20 >&2

systems=(Mirror MirrorMaker)
for ((run = 1; run <= ${RUNS:-2}; run++)); do
  for system in "${systems[@]}"; do
    # What was written before would otherwise go to disk during the measurement.
    sync
    measure "$system"
  done
  systems=("${systems[1]}" "${systems[0]}")
done
table
