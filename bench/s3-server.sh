# Runs a server with S3's interface on loopback; to be sourced after common.sh. S3_SERVER chooses seaweedfs or s3proxy.
# shellcheck shell=bash disable=SC2154,SC2034  # common.sh sets variables, and the benchmark reads others
PATH=$PATH:$home/target/seaweedfs/bin
s3_server=${S3_SERVER:-$(type -P weed > /dev/null && echo seaweedfs || echo s3proxy)}
s3_pid=
s3_key=bench s3_secret=secret-of-the-benchmark

run_seaweedfs() {
  printf '{"identities":[{"name":"bench","credentials":[{"accessKey":"%s","secretKey":"%s"}],"actions":["Admin","Read","Write","List"]}]}' \
    "$s3_key" "$s3_secret" > s3.json
  exec weed server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=4096 -volume.max=100 \
    -filer -s3 -s3.config=s3.json -s3.port.iceberg=0 "-s3.port=$1" "-s3.port.grpc=$(($1 + 1))" \
    "-master.port=$(($1 + 2))" "-master.port.grpc=$(($1 + 3))" "-volume.port=$(($1 + 4))" "-volume.port.grpc=$(($1 + 5))" \
    "-filer.port=$(($1 + 6))" "-filer.port.grpc=$(($1 + 7))" -filer.localSocket=filer.sock -s3.localSocket=s3.sock
}

run_s3proxy() {
  mkdir data
  printf '%s\n' "s3proxy.endpoint=http://127.0.0.1:$1" s3proxy.authorization=aws-v2-or-v4 "s3proxy.identity=$s3_key" \
    "s3proxy.credential=$s3_secret" jclouds.provider=filesystem "jclouds.filesystem.basedir=$PWD/data" > s3proxy.conf
  exec "$java" -Xmx1g -XX:+UseSerialGC -cp "$home/target/s3proxy/*" org.gaul.s3proxy.Main --properties s3proxy.conf
}

# s3_put PATH [CURL_OPTION…]
s3_put() {
  curl -fs -o /dev/null --noproxy '*' --max-time 20 -X PUT --aws-sigv4 aws:amz:us-east-1:s3 --user "$s3_key:$s3_secret" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "${@:2}" "$s3_endpoint/$1"
}

# start_s3 DIRECTORY: returns once a bucket can be written. Sets `s3_url`, `s3_endpoint` and `s3_credentials` for the brokers.
start_s3() {
  local port from=$SECONDS
  [[ $s3_server == seaweedfs || $s3_server == s3proxy ]] || { note "error: S3_SERVER is '$s3_server', not seaweedfs or s3proxy"; exit 2; }
  if [[ $s3_server == s3proxy && ! -d $home/target/s3proxy ]]; then
    [[ ${LOGRAFT_BUILD:-} != never ]] || { note "error: S3Proxy is missing; run: mvn package -pl it-tests/s3proxy"; exit 2; }
    JAVA_HOME=$jdk mvn -B -q -f "$home/pom.xml" generate-test-resources -pl it-tests/s3proxy >&2
  fi
  find_ports
  mkdir -p "$1"
  echo "$s3_key:$s3_secret" > "$1/credentials"
  s3_url=s3://bench/lograft s3_endpoint=http://127.0.0.1:$port s3_credentials=file:$1/credentials
  (cd "$1" && "run_$s3_server" "$port") > "$dir/s3-server.log" 2>&1 < /dev/null &
  s3_pid=$!
  # SeaweedFS answers before it has a volume to write to.
  until s3_put bench/ready -H 'Content-Type: application/octet-stream' --data-binary "$(printf %4096s .)"; do
    if ! kill -0 "$s3_pid" 2> /dev/null || ((SECONDS - from > 180)); then
      note "error: $s3_server does not take writes; see $dir/s3-server.log"
      exit 1
    fi
    s3_put bench || sleep 1
    sleep 0.2
  done
}

stop_s3() {
  [[ -n $s3_pid ]] || return 0
  kill -9 "$s3_pid" 2> /dev/null || true
  wait "$s3_pid" 2> /dev/null || true
  s3_pid=
}
