# shellcheck shell=bash
# Runs checks one after another, and continues after a failure. A script sources this file, calls `step` for each check, and ends with
# `verdict`.
scratch=$(mktemp -d -p /var/tmp) && chmod 755 "$scratch"
passed=0 failed=0 follower='' lanes=()
trap 'kill -- $follower ${lanes[@]+"${lanes[@]/#/-}"} 2>/dev/null; exit 130' INT TERM
times=$scratch/times
record=$scratch/record # A script may name a file that outlasts its run.

note_time() { # start, name
  printf '%5d s to %4d s: %4d s  %s\n' "$1" "$SECONDS" $((SECONDS - $1)) "$2" >>"$times"
}

step() { # name, command…
  local name=$1 started=$SECONDS outcome=0
  shift
  echo "── $name"
  : >"$scratch/said"
  # The output goes to a file, because a leftover background process would hold a pipe open.
  tail -n +1 -f "$scratch/said" &
  follower=$!
  "$@" >>"$scratch/said" 2>&1 </dev/null || outcome=$?
  sleep 0.3
  kill "$follower" && wait "$follower" 2>/dev/null
  note_time "$started" "$name"
  if [ "$outcome" = 0 ]; then
    passed=$((passed + 1))
    echo "── ok: $name ($((SECONDS - started)) s)"
  else
    failed=$((failed + 1))
    echo "── FAILED: $name ($((SECONDS - started)) s)" | tee -a "$scratch/failed"
    { grep -E -A14 '^ +● |❌|^ +failed: ' "$scratch/said" | head -40; tail -8 "$scratch/said"; } | cut -c1-200 >>"$scratch/failed"
  fi
}

# Is like `step`, but notes a pass in the file $record, and does not repeat what has passed there.
# If CHECKS is set, only the checks whose names match that regular expression run.
check() { # name, command…
  local failed_before=$failed started=$SECONDS
  touch "$record"
  [[ $1 =~ ${CHECKS:-.} ]] || return 0
  if cut -f 2 "$record" | grep -qxF -- "$1"; then
    passed=$((passed + 1))
    echo "── passed before: $1"
  else
    step "$@"
    [ "$failed" != "$failed_before" ] || printf '%d\t%s\n' $((SECONDS - started)) "$1" >>"$record"
  fi
}

# Starts a lane: runs a function that calls `step` in the background, while the following steps run.
meanwhile() { # function
  local folder=$scratch/lane-$1
  mkdir "$folder"
  set -m # The lane gets a process group of its own, which the trap can end.
  (
    scratch=$folder passed=0 failed=0
    "$1"
    echo "$passed $failed" >"$scratch/counts"
  ) >"$folder/output" 2>&1 </dev/null &
  lanes[$!]=$!
  echo $! >"$folder/pid"
  set +m
}

# Waits for the lanes of these functions, and prints their output.
rejoin() { # function…
  local name pid folder lane_passed lane_failed started=$SECONDS
  for name in "$@"; do
    folder=$scratch/lane-$name lane_passed=0 lane_failed=1 # A lane that dies writes no counts, and counts as one failure.
    read -r pid <"$folder/pid"
    wait "$pid"
    unset "lanes[$pid]"
    cat "$folder/output"
    [ ! -e "$folder/counts" ] || read -r lane_passed lane_failed <"$folder/counts"
    [ ! -e "$folder/failed" ] || cat "$folder/failed" >>"$scratch/failed"
    passed=$((passed + lane_passed)) failed=$((failed + lane_failed))
    rm -r "$folder"
  done
  note_time "$started" "waiting for $*"
}

# Waits for the remaining lanes, lists when each step ran, repeats the most telling lines of each step that failed, and
# ends with `N passed, N failed`.
verdict() {
  local lane
  for lane in "$scratch"/lane-*; do [ ! -d "$lane" ] || rejoin "${lane##*/lane-}"; done
  sort -n "$times"
  [ ! -e "$scratch/failed" ] || cat "$scratch/failed"
  rm -rf "$scratch"
  echo "$((SECONDS / 60)) min $((SECONDS % 60)) s"
  echo "$passed passed, $failed failed"
  [ "$failed" = 0 ]
}
