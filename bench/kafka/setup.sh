#!/usr/bin/env bash
# Fetches the jars of Apache Kafka with Maven into $PEER_HOME/libs, unless they are there.
#
#   PEER_HOME      where Kafka's jars, data and logs go (target/bench/kafka)
#   KAFKA_VERSION  (the one in pom.xml)
set -euo pipefail
here=$(cd -P "$(dirname "$0")" && pwd)
PEER_HOME=${PEER_HOME:-$here/../../target/bench/kafka}
version=${KAFKA_VERSION:-$(sed -n 's:.*<kafka.version>\(.*\)</kafka.version>.*:\1:p' "$here/pom.xml")}
libs=$PEER_HOME/libs

if [[ $(cat "$libs/.version" 2> /dev/null) != "$version" ]]; then
  echo "Fetching Kafka $version …"
  rm -rf "$libs"
  mkdir -p "$libs"
  mvn -B -q -f "$here/pom.xml" "-Dkafka.version=$version" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
    "-DoutputDirectory=$(cd "$libs" && pwd)" -DincludeScope=runtime
  echo "$version" > "$libs/.version"
fi
cp "$here/log4j2.xml" "$PEER_HOME"
echo "Kafka $version is in $libs"
