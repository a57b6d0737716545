# Searches for faults with fresh seeds and cores; sourced by bin/test in the project's root.
# shellcheck shell=bash disable=SC2154  # bin/test sets options and as_built

readonly hunted_modules=(-Psimulations-first -pl it-tests -am)
readonly hunted_cores=(2 4 16)

# hunt MINUTES: runs rounds of the built tests until the time is over. It fails if a test has failed, or if none has ended.
hunt() {
  local deadline=$((SECONDS + $1 * 60)) seconds=$(($1 * 60)) seed log draws class passes failures tried=0 finds=0 is_broken=''
  mkdir -p target/hunt
  echo "== Hunting for $1 min"
  while ((seconds > 0)) && [[ -z $is_broken ]]; do
    seed=$(date +%s)000
    log=target/hunt/$seed.log
    draws=("-Dtests.first.seed=$seed" "-Dtests.cores=${hunted_cores[RANDOM % ${#hunted_cores[@]}]}")
    echo "   A round with ${draws[*]}"
    if ! hunt_round "$seconds" "${draws[@]}" > "$log" 2>&1 && ((SECONDS < deadline)); then
      echo "   Maven has broken off this round; its output is in $log"
      is_broken=1
    fi
    while read -r class passes failures; do
      tried=$((tried + passes + failures)) finds=$((finds + failures))
      if ((failures > 0)); then
        echo "   Found, in $log. To repeat it: bin/test ${class##*.} ${draws[*]}${options[*]+ ${options[*]}}"
        first_failure_in "$log" "$class" | sed 's/^/      /'
      fi
    done < <(classes_in "$log")
    seconds=$((deadline - SECONDS))
  done
  echo "   The hunt has completed $tried tests. Finds: $finds."
  ((tried > 0 && finds == 0)) && [[ -z $is_broken ]]
}

# hunt_round SECONDS MAVEN_OPTION…: when the time is over, Maven is killed with its tests and their brokers. A gentler signal would
# let tests fail for it.
hunt_round() {
  local seeded scratch=$PWD/target/hunt/tmp status=0
  # With the names, Maven starts no test process for the other modules.
  seeded=$(grep -rlF '@Tag("seeded")' ./*/src/test/java ./*/*/src/test/java | sed 's|.*/||; s|\.java$||' | paste -sd ,)
  mkdir -p "$scratch"
  timeout -s KILL "$1" mvn -B -T 2 package -Phunt "${hunted_modules[@]}" "${as_built[@]}" "-Dtest=$seeded" -Dtest.forks=2 \
    -Dsurefire.failIfNoSpecifiedTests=false -Dmaven.test.failure.ignore=true -DdisableXmlReport=true \
    "-Dtest.extra.flags='-Djava.io.tmpdir=$scratch'" "${@:2}" ${options[@]+"${options[@]}"} < /dev/null &
  maven=$!
  wait "$maven" || status=$?
  maven=
  rm -rf "$scratch"
  return "$status"
}
