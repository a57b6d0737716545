# Searches for faults with fresh seeds and cores; sourced by bin/test in the project's root.
# shellcheck shell=bash disable=SC2154  # bin/test sets options, mvn and as_built

readonly hunted_modules=(-Psimulations-first -pl it-tests -am)
readonly hunted_cores=(2 4 16)

# hunt MINUTES: runs rounds of the built tests until the time is over. It fails if a test has failed, or if none has ended.
hunt() {
  local deadline=$((SECONDS + $1 * 60)) seed draws verdict has_tried='' has_found=''
  mkdir -p target/hunt
  echo "== Hunting for $1 min"
  while ((SECONDS + 1 < deadline)); do
    seed=$(date +%s)000
    draws=("-Dtests.first.seed=$seed" "-Dtests.cores=${hunted_cores[RANDOM % ${#hunted_cores[@]}]}" ${options[@]+"${options[@]}"})
    echo "== A round with ${draws[*]}"
    forget_reports
    if ! hunt_round $((deadline - SECONDS)) "${draws[@]}" &> "target/hunt/$seed.log"; then
      if ((SECONDS < deadline)); then
        echo "Maven has broken off this round; its output is in target/hunt/$seed.log"
        has_found=1 deadline=0
      fi
      # The kill may have cut off the report that was being written.
      grep -sL '</testsuite>' {.,./*,./options/*}/*/target/*-reports/TEST-*.xml | xargs rm -f || true
    fi
    verdict=0
    test_report show || verdict=$?
    case $verdict in
      0) has_tried=1 ;;
      3) ;; # The time was over before a test had ended.
      *) has_found=1 && echo "To repeat a find: bin/test CLASS ${draws[*]}" ;;
    esac
  done
  [[ -n $has_tried && -z $has_found ]]
}

# hunt_round SECONDS MAVEN_OPTION…: when the time is over, Maven is killed with its tests and their brokers. A gentler signal would
# let tests fail for it. What the tests print goes into the round's log, because the next round replaces the reports.
hunt_round() {
  local scratch=$PWD/target/hunt/tmp status=0
  mkdir -p "$scratch"
  timeout -s KILL "$1" "${mvn[@]}" -T 2 verify -Phunt "${hunted_modules[@]}" "$as_built" -DforkCount=2 -Dmaven.test.failure.ignore \
    -Dmaven.test.redirectTestOutputToFile=false "-Dtest.extra.flags='-Djava.io.tmpdir=$scratch'" "${@:2}" < /dev/null &
  maven=$!
  wait "$maven" || status=$?
  maven=
  rm -rf "$scratch"
  return "$status"
}
