# What the benchmarks of throughput share; to be sourced: a cluster of three brokers, and the table of their runs.
# shellcheck source-path=SCRIPTDIR
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
results=$dir/results-$(date +%Y%m%d-%H%M%S).tsv
data=$dir/data

start() {
  find_ports
  rm -rf "$data"
  lograft local start --brokers 3 --dir "$data" --port "$port" "$@" >&2
}

stop() {
  [[ -n $port ]] || return 0
  lograft local stop --dir "$data" --port "$port" > /dev/null 2>&1 || true
  rm -rf "$data"
  port=
}

# row SYSTEM TEST CONFIG METRIC VALUE
row() { printf '%s\t%s\t%s\t%s\t%s\n' "$@" >> "$results"; }

# table: median, min and max of every figure, as Markdown.
table() {
  printf '| Test | Records | System | Figure | Median | Min | Max | Runs |\n|---|---|---|---|---:|---:|---:|---:|\n'
  awk -F'\t' '$5 != "" { print $2 "\t" $3 "\t" $1 "\t" $4 "\t" $5 }' "$results" | sort -t $'\t' -k1,1r -k2,2 -k3,3 -k4,4 -k5,5g \
    | awk -F'\t' '
        function flush(  median) {
          if (n == 0) return
          median = n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2
          printf "| %s | %s | %s | %s | %s | %s | %s | %d |\n", k[1], k[2], k[3], k[4], f(median), f(v[1]), f(v[n]), n
        }
        function f(x) { return x >= 1000 ? sprintf("%d", x) : sprintf("%.2f", x) }
        { key = $1 FS $2 FS $3 FS $4 }
        key != last { flush(); n = 0; last = key; split(key, k, FS) }
        { v[++n] = $5 }
        END { flush() }'
}

# The heap that Kafka's tools have by default.
perf() { LOGRAFT_JAVA_OPTS="${LOGRAFT_JAVA_OPTS:-} -Xmx512m" lograft --output json perf "$@" 2>> "$dir/perf.log"; }

# field NAME: a number out of the JSON document on stdin.
field() { sed -n "s/.*\"$1\":\(-\{0,1\}[0-9.E]*\).*/\1/p"; }
