# Reads Maven's output and Surefire's reports, and tells a person what happened; sourced by bin/test in the project's root.
# shellcheck shell=bash

# Maven's own words go to a file; what a person wants to follow is printed.
# shellcheck disable=SC2016  # the variables are awk's
show() {
  local awk=(awk)
  # Debian's awk would wait until it has read a whole block.
  if awk -W version < /dev/null 2>&1 | grep mawk > /dev/null; then awk+=(-W interactive); fi
  "${awk[@]}" '
    /^\[INFO\] Building Lograft/ { sub(/^\[INFO\] Building /, ""); sub(/ *\[[0-9\/]+\]$/, ""); print "== " $0; fflush() }
    /^\[(INFO|WARNING|ERROR)\] Tests run:.* -- in / {
      count = $0; sub(/.*Tests run: /, "", count); sub(/,.*/, "", count)
      time = $0; sub(/.*Time elapsed: /, "", time); sub(/ s.*/, "", time)
      name = $0; sub(/.* -- in /, "", name); sub(/.*\./, "", name)
      printf "   %-48s %5d tests %8.1f s%s\n", name, count, time, (/FAILURE|ERROR!/ ? "  FAILED" : ""); fflush()
    }
    /^\[ERROR\]/ && !/Tests run:.* -- in / || /^\[WARNING\] .*\.java:/ { print; fflush() }'
}

# totals_in LOG…: prints "RUN FAILED SKIPPED", from the counts of the modules, which Maven prints without a class name.
totals_in() {
  awk '/^\[(INFO|WARNING|ERROR)\] Tests run:/ && !/ -- in / && !/Time elapsed/ {
      gsub(/[^0-9 ]/, " "); run += $1; failed += $2 + $3; skipped += $4
    } END { print run + 0, failed + 0, skipped + 0 }' "$@"
}

# classes_in LOG: prints "CLASS PASSED FAILED" for each class that ran. A nested class counts for the class around it.
classes_in() {
  awk '/^\[(INFO|WARNING|ERROR)\] Tests run:.* -- in / {
      name = $0; sub(/.* -- in /, "", name); sub(/[$ ].*/, "", name)
      sub(/Time elapsed.*/, ""); gsub(/[^0-9 ]/, " "); passed[name] += $1 - $2 - $3 - $4; failed[name] += $2 + $3
    } END { for (name in passed) print name, passed[name], failed[name] }' "$1" | sort
}

# first_failure_in LOG CLASS: prints the name of the class's first failed test, and the start of its message.
first_failure_in() {
  awk -v start="[ERROR] $2" '!found && index($0, start) == 1 { found = 1; print $2; next }
    found && (/^\tat / || /^\[/ || ++lines > 6) { exit }
    found && NF { print substr($0, 1, 300) }' "$1"
}

# failed_kafka_methods LOG: prints a regular expression for those of Kafka's own tests that have failed, or for all if it names none.
failed_kafka_methods() {
  awk '/^[A-Za-z0-9_]+#[A-Za-z0-9_]+ \([0-9]+ s\): / && !/ s\): passed$/ { names = names (names ? "|" : "") $1 }
    END { print names ? names : ".*" }' "$1"
}

# surefire_reports ACTION…: gives the reports of all modules to an action of find.
surefire_reports() {
  local folder
  for folder in ./*/target/surefire-reports ./*/*/target/surefire-reports; do
    if [[ -d $folder ]]; then find "$folder" -name 'TEST-*.xml' "$@"; fi
  done
}

# Prints "CLASS#METHOD: REASON" for each skipped test. Surefire gives the reason as an attribute, or as the start of a stack trace.
# shellcheck disable=SC2016  # the variables are awk's
skipped_tests() {
  surefire_reports -exec awk '
    function attribute(name) {
      return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    }
    /^  <testcase / { test = attribute("classname"); sub(/.*\./, "", test); if (attribute("name") != "") test = test "#" attribute("name") }
    /^    <skipped/ {
      reason = attribute("message")
      if (reason == "" && sub(/.*<!\[CDATA\[[^:]*: */, "")) { reason = $0; sub(/\]\]>.*/, "", reason) }
      sub(/^Assumption failed: /, "", reason)
      line = test ": " (reason == "" ? "no reason was given" : reason)
      gsub(/&#10;/, " ", line); gsub(/&quot;/, "\"", line); gsub(/&apos;/, "\047", line)
      gsub(/&lt;/, "<", line); gsub(/&gt;/, ">", line); gsub(/&amp;/, "\\&", line)
      print line
    }' {} +
}

# slowest_in LOG…
slowest_in() {
  cat "$@" | show | awk '$3 == "tests" && $5 == "s"' | sort -k4,4gr | sed -n '1,10s/^ *//p'
}

# section TITLE LINES: prints them if there are any.
section() {
  [[ -z $2 ]] || printf '== %s\n   %s\n' "$1" "${2//$'\n'/$'\n'   }"
}
