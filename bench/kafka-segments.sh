#!/usr/bin/env bash
# Has a real Kafka broker write the golden partitions in broker-node/log/src/test/resources/golden/kafka, and replaces them.
# Review the difference: files of old versions are kept on purpose, so that old logs stay readable.
set -euo pipefail
home=$(cd -P "$(dirname "$0")/.." && pwd)
export PEER_HOME=${PEER_HOME:-$home/target/bench/kafka}
target=$home/broker-node/log/src/test/resources/golden/kafka
readonly address=127.0.0.1:27192 controller=127.0.0.1:27292
"$home/bench/kafka/setup.sh" >&2
kafka=("$("$home/bin/lograft" --build-tools)/bin/java" -Xmx512m -Dpeer.log=ERROR "-Dlog4j2.configurationFile=$PEER_HOME/log4j2.xml"
  -cp "$PEER_HOME/libs/*")

work=$(mktemp -d) broker=
trap '[[ -z $broker ]] || kill -9 "$broker"; rm -rf "$work"' EXIT
printf '%s\n' process.roles=broker,controller node.id=1 "controller.quorum.voters=1@$controller" controller.listener.names=CONTROLLER \
  "listeners=PLAINTEXT://$address,CONTROLLER://$controller" "advertised.listeners=PLAINTEXT://$address" "log.dirs=$work/data" \
  {offsets.topic,transaction.state.log}.replication.factor=1 transaction.state.log.min.isr=1 > "$work/server.properties"
"${kafka[@]}" kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qg -c "$work/server.properties" >&2
"${kafka[@]}" kafka.Kafka "$work/server.properties" >&2 &
broker=$!
"${kafka[@]}" "$home/bench/kafka/KafkaSegments.java" "$address" "$work" >&2
# A clean shutdown trims the indexes, and writes the producers' snapshots.
kill "$broker"
wait "$broker" || true
broker=

rm -rf "$target"
for topic in created appended; do
  mkdir -p "$target/$topic"
  cp "$work/data/$topic-0"/*.{log,index,timeindex,snapshot} "$target/$topic/"
  cp "$work/$topic.txt" "$target/$topic.txt"
done
cat "$PEER_HOME/libs/.version" > "$target/version.txt"
du -sh "$target" >&2
