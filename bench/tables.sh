#!/usr/bin/env bash
# The CPU time and the memory of a backfill by "lograft table run", with its usual heap of 512 MiB.
#
#   RECORDS=5000000   JSON records of about 200 bytes, with four fields
set -euo pipefail
# shellcheck source=bench/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

records=${RECORDS:-5000000} work=$dir/tables
find_ports
trap 'lograft local stop --dir "$work/cluster" --port "$port" > /dev/null 2>&1 || true; rm -rf "$work"' EXIT
rm -rf "$work"
"$home/bin/lograft" --build-all
lograft local start --brokers 1 --dir "$work/cluster" --port "$port" >&2
lograft topic create orders --partitions 6
echo '{"type": "object", "properties": {"id": {"type": "string"}, "customer": {"type": "integer"},
  "price": {"type": "number"}, "note": {"type": "string"}}}' > "$work/order.json"
lograft schema register orders-value "$work/order.json" --type json

awk -v count="$records" 'BEGIN {
  for (i = 0; i < count; i++) {
    customer = int(rand() * 1000000)
    printf "{\"id\":\"%07x-%07x-%07x-%07x\",\"customer\":%d,\"price\":%.2f,", rand() * 2^28, rand() * 2^28, rand() * 2^28, i, customer, rand() * 100
    printf "\"note\":\"customer %d has ordered two coffees and a piece of cake, to be brought to table %d of the branch number %d\"}\n", customer, i % 97, i % 1009
  }
}' > "$work/records"
lograft produce orders < "$work/records"
bytes=$(($(wc -c < "$work/records") - records))
rm "$work/records"

TIMEFORMAT='%U %S'
{ time LOGRAFT_JAVA_OPTS="-Xlog:gc:file=$work/gc" lograft table run --topic orders --subject orders-value --to "$work/lake" --until-end 2>&3; } 3>&2 2> "$work/time"
awk -v bytes="$bytes" '{ printf "%d MB of values in %.1f CPU seconds: %.1f MB for each\n", bytes / 1e6, $1 + $2, bytes / 1e6 / ($1 + $2) }' "$work/time"
echo "The most heap after a collection: $(grep -o -- '->[0-9]*M' "$work/gc" | tr -dc '0-9\n' | sort -n | tail -n 1) MiB"
echo "The table: $(du -sm "$work/lake" | cut -f 1) MiB, with the files that were merged"
