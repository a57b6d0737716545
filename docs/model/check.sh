#!/usr/bin/env bash
# Checks the models of replication and elections with Spin: that the protocol keeps its invariants, that interesting states
# are reached, and that deliberate mistakes are found. Prints one line for each; README.md says what they are.
#
#   docs/model/check.sh             all (about 20 minutes and 3 GB)
#   docs/model/check.sh NAME…       only these
#   docs/model/check.sh --trail NAME  the steps that lead to a mistake or a state
#   docs/model/check.sh --list      names and definitions
#
#   MODEL_DIR   where programs and trails go (target/model)
#   TIME_MAX    seconds after which a search to the end is given up, and counts as failed (3600)
#   SAMPLE_TIME seconds for each of the searches that cannot come to an end (60)
#
# As root on Debian or Ubuntu it installs spin and gcc where they are missing; otherwise it says what to install.
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
dir=${MODEL_DIR:-$home/target/model}
time_max=${TIME_MAX:-3600}
sample_time=${SAMPLE_TIME:-60}

# Each line has a kind, a name and definitions. The checks named election-… use election.pml, and the others replication.pml.
#
#   holds   searches to the end, and must find nothing
#   sample  searches as far as a table of bits and the time allow, and must find nothing
#   found   must find something; it searches breadth first, so that the trail is as short as possible
#   deep    must find something that lies too deep for that
checks() {
  cat << 'END'
found  two-records-committed              -DREACH_COMMIT -DCRASHES=0
found  leader-after-commit                -DREACH_LEADER_AFTER_COMMIT -DCRASHES=0
found  eligible-leader                    -DREACH_ELIGIBLE_LEADER -DCRASHES=0
found  truncation-after-commit            -DREACH_TRUNCATION -DCRASHES=0
found  commit-by-deposed-leader           -DREACH_COMMIT_BY_DEPOSED -DCRASHES=0
found  commit-in-last-epoch               -DREACH_COMMIT_IN_LAST_EPOCH -DCRASHES=0
found  acknowledge-before-flush           -DM_ACKNOWLEDGE_BEFORE_FLUSH -DPOWER_CUTS -DCRASHES=1
found  truncate-to-high-watermark         -DM_TRUNCATE_TO_HIGH_WATERMARK -DMARKS -DCRASHES=1
found  truncation-skipped                 -DM_TRUNCATION_SKIPPED -DCRASHES=0
found  leavers-not-counted                -DM_LEAVERS_NOT_COUNTED -DCRASHES=0
found  joiners-not-counted                -DM_JOINERS_NOT_COUNTED -DCRASHES=0
found  leader-outside-both-sets           -DM_LEADER_OUTSIDE_BOTH_SETS -DCRASHES=0
found  commits-before-confirmation        -DM_COMMITS_BEFORE_CONFIRMATION -DCRASHES=0
found  leader-epoch-reused                -DM_LEADER_EPOCH_REUSED -DPOWER_CUTS -DCRASHES=1
found  broker-epoch-not-checked           -DM_BROKER_EPOCH_NOT_CHECKED -DLOSSES=1 -DCRASHES=0
found  partition-epoch-not-checked        -DM_PARTITION_EPOCH_NOT_CHECKED -DCRASHES=0
found  loss-not-told                      -DM_LOSS_NOT_TOLD -DLOSSES=1 -DCRASHES=0
found  confirms-below-minimum             -DM_CONFIRMS_BELOW_MINIMUM -DSILENT -DLOSSES=1 -DCRASHES=0 -DRECORDS=1
found  joins-at-high-watermark            -DM_JOINS_AT_HIGH_WATERMARK -DCRASHES=0
found  positions-kept                     -DM_POSITIONS_KEPT -DCRASHES=0
found  position-outlives-registration     -DM_POSITION_OUTLIVES_REGISTRATION -DLOSSES=1 -DCRASHES=0
found  doubtful-leader                    -DREACH_DOUBTFUL_LEADER -DQUORUM -DPOWER_CUTS -DCRASHES=2 -DRECORDS=1
found  tails-ignored                      -DM_TAILS_IGNORED -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1
found  first-doubtful-leads               -DM_FIRST_DOUBTFUL_LEADS -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1
found  smaller-isr-not-confirmed          -DM_SMALLER_ISR_NOT_CONFIRMED -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1
found  confirms-before-flush              -DM_CONFIRMS_BEFORE_FLUSH -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1
found  skips-while-proposing              -DM_SKIPS_WHILE_PROPOSING -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1
found  unknown-broker-epoch-follows       -DM_UNKNOWN_BROKER_EPOCH_FOLLOWS -DSILENT -DLOSSES=1 -DCRASHES=1 -DRECORDS=1
found  no-take-over                       -DM_NO_TAKE_OVER -DSILENT -DWAIT -DLOSSES=1 -DCRASHES=0 -DRECORDS=1
found  fenced-member-follows              -DM_FENCED_MEMBER_FOLLOWS -DSILENT -DWAIT -DLOSSES=1 -DCRASHES=0 -DRECORDS=1
found  election-intact-winner             -DREACH_INTACT_WINNER -DSHORT_LOG -DRECORDS=1
found  election-commit-after-fault        -DREACH_COMMIT_AFTER_FAULT -DFAULT -DRECORDS=2
found  election-old-copy-exposed          -DREACH_OLD_COPY_EXPOSED -DOLD_COPY -DRECORDS=2
found  election-commit-by-deposed         -DREACH_COMMIT_BY_DEPOSED -DSTALE_LEADERS -DWAIT -DRECORDS=1
found  election-take-over                 -DREACH_TAKE_OVER -DSHORT_LOG -DWAIT -DRECORDS=1
found  election-loss-after-wait           -DREACH_LOSS_AFTER_WAIT -DSHORT_LOG -DWAIT -DRECORDS=1
found  election-objection                 -DREACH_OBJECTION -DSHORT_LOG -DWAIT -DMARKS -DRECORDS=1
found  election-unclean                   -DREACH_UNCLEAN -DOS -DRECORDS=1
found  election-move                      -DREACH_MOVE -DREASSIGNMENTS -DRECORDS=1
found  election-cancel                    -DREACH_CANCEL -DREASSIGNMENTS -DRECORDS=1
found  election-all-replicas-compared     -DM_ALL_REPLICAS_COMPARED -DSHORT_LOG -DRECORDS=2
found  election-former-members-dropped    -DM_FORMER_MEMBERS_DROPPED -DQUORUM -DSHORT_LOG -DRECORDS=1
found  election-commits-beside-doubtful   -DM_COMMITS_BESIDE_DOUBTFUL -DQUORUM -DSHORT_LOG -DRECORDS=1
found  election-waits-for-all             -DM_WAITS_FOR_ALL -DWAIT -DRECORDS=1
found  election-doubtful-only-after-a-cut -DM_DOUBTFUL_ONLY_AFTER_A_CUT -DSHORT_LOG -DRECORDS=1
found  election-tails-ignored             -DM_TAILS_IGNORED -DQUORUM -DSHORT_LOG -DRECORDS=1
found  election-cause-forgotten           -DM_CAUSE_FORGOTTEN -DOS -DRECORDS=1
found  election-first-report-kept         -DM_FIRST_REPORT_KEPT -DSHORT_LOG -DRECORDS=1
found  election-eligible-never-leads      -DM_ELIGIBLE_NEVER_LEADS -DRECORDS=1
found  election-logs-not-compared         -DM_LOGS_NOT_COMPARED -DSHORT_LOG -DRECORDS=1
found  election-no-spare                  -DM_NO_SPARE -DSHORT_LOG -DRECORDS=1
found  election-always-a-spare            -DM_ALWAYS_A_SPARE -DLOSS -DRECORDS=1
found  election-one-tail-suffices         -DM_ONE_TAIL_SUFFICES -DQUORUM -DSHORT_LOG -DRECORDS=1
found  election-never-unclean             -DM_NEVER_UNCLEAN -DOS -DRECORDS=1
found  election-lost-replica-counts       -DM_LOST_REPLICA_COUNTS -DLOSS -DWAIT -DRECORDS=1
found  election-wait-never-ends           -DM_WAIT_NEVER_ENDS -DWAIT -DRECORDS=1
found  election-report-grows              -DM_REPORT_GROWS -DSHORT_LOG -DWAIT -DRECORDS=2
found  election-any-proposal-ends-doubt   -DM_ANY_PROPOSAL_ENDS_DOUBT -DSHORT_LOG -DWAIT -DRECORDS=1
found  election-fenced-member-follows     -DM_FENCED_MEMBER_FOLLOWS -DSHORT_LOG -DWAIT -DRECORDS=1
found  election-joins-winner-unconfirmed  -DM_JOINS_WINNER_UNCONFIRMED -DQUORUM -DSHORT_LOG -DWAIT -DRECORDS=1
found  election-cuts-below-high-watermark -DM_CUTS_BELOW_HIGH_WATERMARK -DSHORT_LOG -DWAIT -DMARKS -DRECORDS=1
found  election-commits-without-gap       -DM_COMMITS_WITHOUT_GAP -DOLD_COPY -DRECORDS=2
found  election-gap-ignored               -DM_GAP_IGNORED -DOLD_COPY -DRECORDS=2
found  election-gap-recorded-early        -DM_GAP_RECORDED_EARLY -DOLD_COPY -DRECORDS=2
found  election-commits-below-epoch-start -DM_COMMITS_BELOW_EPOCH_START -DOLD_COPY
found  election-confirms-before-flush     -DM_CONFIRMS_BEFORE_FLUSH -DQUORUM -DSHORT_LOG -DRECORDS=1
found  election-finishes-in-quorum        -DM_FINISHES_IN_QUORUM -DQUORUM -DSHORT_LOG -DREASSIGNMENTS -DRECORDS=1
found  election-cancel-ignores-doubtful   -DM_CANCEL_IGNORES_DOUBTFUL -DSHORT_LOG -DREASSIGNMENTS -DRECORDS=1
deep   election-any-replica-deposes       -DM_ANY_REPLICA_DEPOSES_WINNER -DQUORUM -DSHORT_LOG -DWAIT -DREASSIGNMENTS -DBROKERS=4 -DRECORDS=1
holds  no-crash-three-epochs              -DCRASHES=0 -DRECORDS=1 -DHAND_OVERS
holds  no-crash-two-records               -DCRASHES=0 -DLEADER_EPOCHS=2 -DHAND_OVERS
holds  commit-one-record                  -DPOWER_CUTS -DCRASHES=2 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  commit-silent-loss                 -DSILENT -DLOSSES=1 -DCRASHES=1 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  commit-silent-loss-and-wait        -DSILENT -DWAIT -DLOSSES=1 -DCRASHES=0 -DRECORDS=1
holds  quorum-one-record                  -DQUORUM -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  os-one-record                      -DOS -DLOSSES=2 -DCRASHES=0 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  lost-disk-one-record               -DLOSSES=1 -DCRASHES=1 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  minimum-1-one-record               -DMINIMUM=1 -DPOWER_CUTS -DCRASHES=1 -DRECORDS=1 -DLEADER_EPOCHS=2
holds  marks-two-epochs                   -DMARKS -DCRASHES=1 -DLEADER_EPOCHS=2
holds  election-commit                    -DFAULT
holds  election-commit-wait               -DFAULT -DWAIT -DSTALE_LEADERS -DRECORDS=2
holds  election-commit-marks              -DFAULT -DWAIT -DMARKS -DRECORDS=2
holds  election-quorum                    -DQUORUM -DFAULT -DSTALE_LEADERS -DRECORDS=2
holds  election-quorum-wait               -DQUORUM -DFAULT -DWAIT -DSTALE_LEADERS -DRECORDS=2
holds  election-quorum-wait-known-loss    -DQUORUM -DLOSS -DWAIT -DSTALE_LEADERS -DRECORDS=2
holds  election-os                        -DOS -DFAULT -DSTALE_LEADERS -DRECORDS=2
holds  election-os-power-cuts             -DOS -DWAIT -DSTALE_LEADERS
holds  election-reassignments             -DQUORUM -DFAULT -DREASSIGNMENTS -DSTALE_LEADERS -DRECORDS=2
holds  election-four-brokers              -DQUORUM -DFAULT -DWAIT -DREASSIGNMENTS -DBROKERS=4 -DRECORDS=1
holds  election-quorum-old-copy           -DQUORUM -DOLD_COPY
sample commit-larger                      -DPOWER_CUTS -DCRASHES=2 -DSILENT -DLOSSES=1 -DHAND_OVERS -DRECORDS=3 -DLEADER_EPOCHS=4
sample quorum-larger                      -DQUORUM -DPOWER_CUTS -DCRASHES=3 -DSILENT -DLOSSES=1 -DHAND_OVERS -DRECORDS=3 -DLEADER_EPOCHS=4
sample os-larger                          -DOS -DLOSSES=2 -DCRASHES=1 -DHAND_OVERS -DRECORDS=3 -DLEADER_EPOCHS=4
sample election-larger                    -DQUORUM -DFAULT -DREASSIGNMENTS -DSTALE_LEADERS -DBROKERS=4 -DRECORDS=4
END
}

model_of() { if [[ $1 == election-* ]]; then echo election.pml; else echo replication.pml; fi; }

note() { printf '%s\n' "$*" >&2; }

list=
trail=
case ${1:-} in
  -h | --help) sed -n '2,15s/^# \{0,1\}//p' "$0"; exit 0 ;;
  --list) list=1; shift ;;
  --trail) trail=1; shift ;;
  -*) note "error: unknown option $1; docs/model/check.sh --help says what there is"; exit 2 ;;
esac
if [[ -n $list ]]; then
  checks
  exit 0
fi
for name in "$@"; do
  checks | awk -v name="$name" '$2 == name { found = 1 } END { exit !found }' \
    || { note "error: there is no check '$name'; --list says what there is"; exit 2; }
done

if ! type -P spin > /dev/null || ! type -P gcc > /dev/null; then
  if [[ $(id -u) == 0 ]] && type -P apt-get > /dev/null; then
    note "Installing spin and gcc …"
    apt-get update -q > /dev/null
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends spin gcc libc6-dev > /dev/null
  else
    note "error: this needs Spin 6.5 or later and gcc; install them (Debian: apt-get install spin gcc libc6-dev)"
    exit 1
  fi
fi

child=
stop() { [[ -z $child ]] || kill "$child" 2> /dev/null || true; }
trap stop EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# number PATTERN: the first word of the first line of the checker's output that matches.
number() { awk -v pattern="$1" '$0 ~ pattern { printf "%d", $1; exit }' out; }

# check KIND NAME DEFINITIONS: prints the line; fails where the result is not the one expected.
check() {
  local kind=$1 name=$2 compile=(-O2) run=() limit=$time_max started status=0 result verdict=ok errors depth
  local -a definitions
  read -ra definitions <<< "$3"
  case $kind in
    holds | deep) definitions+=(-DSYMMETRY) run=(-m2000000 -w25) ;;
    sample) compile+=(-DBITSTATE) definitions+=(-DSYMMETRY) run=(-m100000 -w32 -k3) limit=$sample_time ;;
    found) compile=(-O0 -DBFS) definitions+=(-DBREADTH_FIRST) run=(-w22) ;;
  esac
  rm -rf "${dir:?}/$name"
  mkdir -p "$dir/$name"
  cd "$dir/$name"
  cp "$home/docs/model/$(model_of "$name")" .
  spin -a "${definitions[@]}" "$(model_of "$name")" > spin.out 2>&1 || { cat spin.out >&2; return 1; }
  nice gcc -w -DSAFETY -DMEMLIM=6000 -DNOREDUCE -DNOFAIR -DVECTORSZ=256 "${compile[@]}" -o pan pan.c
  started=$SECONDS
  timeout -s INT "$limit" nice ./pan -E "${run[@]}" > out 2>&1 &
  child=$!
  wait "$child" || status=$?
  child=
  errors=$(sed -n 's/.*errors: \([0-9]*\).*/\1/p' out)
  depth=$(sed -n 's/^pan:1: .*(at depth \([0-9]*\)).*/\1/p' out)
  if [[ -z $errors ]]; then
    result="the checker failed"
    verdict=FAILED
  elif [[ $errors != 0 ]]; then
    result="found at depth $((depth + 1))"
    [[ $kind == found || $kind == deep ]] || verdict=FAILED
  elif [[ $kind == sample ]]; then
    result="nothing found, not exhaustive"
  elif grep -q -e 'Search not completed' -e 'max search depth too small' out || [[ $status == 124 ]]; then
    result="not completed"
    verdict=FAILED
  else
    result="nothing found, complete"
    [[ $kind == holds ]] || verdict=FAILED
  fi
  printf '%-6s %-34s %10s states %5s s %5s MB  %s\n' "$verdict" "$name" "$(number 'states, stored')" \
    "$((SECONDS - started))" "$(number 'total actual memory')" "$result"
  if [[ $verdict == FAILED ]]; then
    sed -n 's/^pan:1: /        /p' out | cut -c 1-200
    return 1
  fi
}

show_trail() {
  local kind=$1 name=$2
  local -a definitions
  read -ra definitions <<< "$3"
  if [[ $kind == found ]]; then definitions+=(-DBREADTH_FIRST); else definitions+=(-DSYMMETRY); fi
  cd "$dir/$name"
  spin -t "${definitions[@]}" "$(model_of "$name")" | grep -E '^ *(broker|the controller|the leader|spin: .*Error)' || true
}

failed=0
while read -r kind name definitions; do
  if [[ $# != 0 && " $* " != *" $name "* ]]; then
    continue
  fi
  check "$kind" "$name" "$definitions" || failed=$((failed + 1))
  [[ -z $trail ]] || show_trail "$kind" "$name" "$definitions"
done < <(checks)

if [[ $failed != 0 ]]; then
  note "$failed checks of the model failed; programs, outputs and trails are in $dir"
  exit 1
fi
