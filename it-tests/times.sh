# Compares the times of test classes with those in .ci/class-times.txt; sourced by bin/test in the project's root.
# shellcheck shell=bash

# times_in SIZE LOG…: prints "SIZE CLASS SECONDS" for each class that has run. A nested class counts for the class around it.
times_in() {
  awk -v size="$1" '/^\[(INFO|WARNING|ERROR)\] Tests run:.* -- in / {
      name = $0; sub(/.* -- in /, "", name); sub(/[$ ].*/, "", name); sub(/^io\.lograft\./, "", name)
      time = $0; sub(/.*Time elapsed: /, "", time); sub(/ s.*/, "", time); gsub(/,/, "", time)
      seconds[name] += time
    } END { for (name in seconds) printf "%s %s %.0f\n", size, name, seconds[name] }' "${@:2}"
}

# slower_classes RECORDED NOW: prints the classes that take half as long again as they did, and ten seconds more. Machines differ,
# so the recorded times are first multiplied by the median of all ratios. A class that is not listed took less than two seconds.
slower_classes() {
  local pace
  pace=$(awk 'FILENAME == ARGV[1] { before[$1 " " $2] = $3; next } before[$1 " " $2] > 0 { print $3 / before[$1 " " $2] }' "$1" "$2" |
    sort -n | awk '{ ratios[NR] = $1 } END { print (NR ? ratios[int((NR + 1) / 2)] : 0) }')
  awk -v pace="$pace" 'FILENAME == ARGV[1] { before[$1 " " $2] = $3; next }
    pace > 0 {
      isListed = ($1 " " $2) in before
      expected = (isListed ? before[$1 " " $2] : 2) * pace
      if ($3 > 1.5 * expected && $3 > expected + 10) {
        printf "%-72s %4d s, %s\n", $2, $3, (isListed ? sprintf("expected %.0f s", expected) : "not listed yet")
      }
    }' "$1" "$2" | sort
}

# merged_times RECORDED NOW: prints the recorded file with the times of this run in place of the earlier ones.
merged_times() {
  grep '^#' "$1"
  awk '/^#/ { next } { seconds[$1 " " $2] = $3 } END { for (name in seconds) if (seconds[name] >= 2) print name, seconds[name] }' "$1" "$2" |
    LC_ALL=C sort
}

# report_times SIZE LOG…
report_times() {
  local slower
  times_in "$@" > target/times-of-run.txt
  slower=$(slower_classes .ci/class-times.txt target/times-of-run.txt)
  merged_times .ci/class-times.txt target/times-of-run.txt > target/class-times.txt
  grep -q "^$1 " .ci/class-times.txt || slower='No times are listed for this kind of run yet.'
  section 'Slower than they were. To accept that: cp target/class-times.txt .ci/' "$slower"
}
