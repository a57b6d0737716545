# Records which parts of the whole suite have passed for which files; sourced by bin/test in the project's root.
# A record is the file target/passed/TREE/PART, where TREE is Git's hash of the files. So a commit or a rebase that changes no
# file keeps the records, and any edit makes all parts run again.
# shellcheck shell=bash disable=SC2154  # bin/test sets everything

# Prints the hash that the tree of a commit of all files would have, or nothing without a Git that can read the checkout. The repository is not changed.
tree_hash() (
  [[ -e .git ]] || exit 0
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  # The copy keeps the time of the index, by which Git notices a file that has changed in the same second.
  cp -p "$(git rev-parse --git-path index)" "$scratch/index" &&
    objects=$(cd "$(git rev-parse --git-path objects)" && pwd) &&
    export GIT_INDEX_FILE=$scratch/index GIT_OBJECT_DIRECTORY=$scratch GIT_ALTERNATE_OBJECT_DIRECTORIES=$objects &&
    git add --all && git write-tree || echo "warning: no part is recorded as passed, because Git has failed" >&2
)

# has_passed TREE PART
has_passed() { [[ -n $1 && -f target/passed/$1/$2 ]]; }

# record_passed TREE PART: the record names the classes that needed a second attempt, each in a line.
record_passed() {
  mkdir -p "target/passed/$1"
  cp target/flaky.txt "target/passed/$1/$2"
}

# flaky_in_record TREE PART
flaky_in_record() {
  if [[ -s target/passed/$1/$2 ]]; then echo " (flaky: $(paste -sd ' ' "target/passed/$1/$2"))"; fi
}

# forget_passed TREE [PART]
forget_passed() { [[ -z $1 ]] || rm -rf "target/passed/$1/${2:-}"; }

print_parts() {
  local tree part state
  tree=$(tree_hash)
  for part in $everything; do
    if has_passed "$tree" "$part"; then state=passed$(flaky_in_record "$tree" "$part"); else state=open; fi
    printf '%-12s %s\n' "$part" "$state"
  done
}
