#!/usr/bin/env bash
# Has a real Kafka broker write the golden partitions in broker-node/log/src/test/resources/golden/kafka, and replaces them.
# Review the difference: files of old versions are kept on purpose, so that old logs stay readable.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
export HEAP=${HEAP:-512m}
target=$home/broker-node/log/src/test/resources/golden/kafka
"$peer/setup.sh" >&2
"$peer/cluster.sh" start 1 >&2
trap '"$peer/cluster.sh" stop >&2' EXIT
work=$(mktemp -d)
kafka_java "$home/bench/KafkaSegments.java" "$("$peer/cluster.sh" bootstrap)" "$work" >&2
"$peer/cluster.sh" stop >&2
trap - EXIT
rm -rf "$target"
for topic in created appended; do
  mkdir -p "$target/$topic"
  cp "$PEER_HOME/data/1/$topic-0"/*.{log,index,timeindex,snapshot} "$target/$topic/"
  cp "$work/$topic.txt" "$target/$topic.txt"
done
cat "$PEER_HOME/libs/.version" > "$target/version.txt"
rm -rf "$work"
du -sh "$target" >&2
