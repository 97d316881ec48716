# shellcheck shell=sh disable=SC2154 # ./gamut and test.sh set the options
# Runs the parts in tests/parts.txt for `./gamut test --full` and `--part`. Sourced by test.sh.
#
# target/gamut/parts holds each part's output (NAME.log), its JUnit results (NAME.results) and, if it
# passed, the fingerprint of the sources and its time (NAME.passed). The full tier resumes from these.

part_names() { awk '/^[a-z]/ { print $1 }' "$home/tests/parts.txt"; }

part_command() { # NAME
  awk -v name="$1" 'found { print; exit } /^[a-z]/ && $1 == name { found = 1 }' "$home/tests/parts.txt"
}

part_schedule() { # NAME
  awk -v name="$1" '/^[a-z]/ && $1 == name { print $2 }' "$home/tests/parts.txt"
}

# A checksum of the names and contents of all source files.
fingerprint() {
  (cd "$home" && find . \( -name target -o -name .git -o -name .gamut -o -name .cache -o -name .idea \
    -o -name node_modules \) -prune -o -type f -exec cksum {} +) | LC_ALL=C sort | cksum | tr ' ' -
}

# Succeeds and sets `seconds` if the part has passed on the current sources.
has_passed() { # NAME
  [ -r "$state/$1.passed" ] && read -r tested seconds <"$state/$1.passed" && [ "$tested" = "$sources" ]
}

# Sets `outcome` and `seconds`.
run_part() { # NAME
  rm -f "$state/$1.passed" "$state/$1.status"
  : >"$out/test.results"
  : >"$state/$1.results"
  began=$(date +%s)
  {
    cd "$home" || exit
    # A part that calls `./gamut test` takes the lock itself.
    case $(part_command "$1") in
      *junit* | *static_checks*) locked test eval "$(part_command "$1")" ;;
      *) (eval "$(part_command "$1")") ;;
    esac && : >"$state/$1.status"
  } 2>&1 </dev/null 3>&- 9>&- | tee "$state/$1.log"
  seconds=$(($(date +%s) - began))
  cp "$out/test.results" "$state/$1.results"
  outcome=failed
  if [ -e "$state/$1.status" ]; then
    outcome=passed
    # Otherwise a run that resumes after the change was undone would skip the part.
    if [ "$(fingerprint)" = "$sources" ]; then echo "$sources $seconds" >"$state/$1.passed"; fi
  fi
}

run_or_resume() { # NAME
  if [ -n "$full" ] && has_passed "$1"; then
    outcome=resumed
  else
    printf '\n==== %s\n' "$1"
    run_part "$1"
  fi
  echo "$1 $outcome $seconds" >>"$state/summary"
}

# JUnit tests and the parts that do not always run may depend on an idle machine.
tolerates_load() { # NAME
  case $(part_command "$1") in *junit*) return 1 ;; esac
  [ "$(part_schedule "$1")" = always ]
}

# Runs the first part at a lower priority while the others run in order, and prints its output
# last. This is a pipeline because a job started with & would ignore Ctrl-C.
run_overlapped() { # BACKGROUND_NAME NAME…
  background=$1
  shift
  {
    sh -c 'renice -n 5 -p $PPID' >/dev/null 2>&1 || :
    run_or_resume "$background" >"$state/background.log"
  } | for each in "$@"; do run_or_resume "$each"; done
  cat "$state/background.log"
}

run_in_order() { # NAME…
  while [ $# != 0 ]; do
    first=$1
    shift
    others=
    while [ $# != 0 ] && [ "$(part_schedule "$first")" = background ] && tolerates_load "$1"; do
      others="$others $1"
      shift
    done
    # shellcheck disable=SC2086 # a list of names
    if [ -n "$others" ]; then run_overlapped "$first" $others; else run_or_resume "$first"; fi
  done
}

# Prints the table of parts, and the JSON result if it was requested.
report_parts() { # SUMMARY: lines of name, outcome and seconds
  printf '\n%-12s %-15s %10s\n' PART RESULT TIME
  total=$(($(date +%s) - parts_began))
  json=
  : >"$state/all.results"
  while read -r name outcome seconds; do
    label=$outcome
    if [ "$outcome" = resumed ]; then
      label='passed earlier'
      total=$((total + seconds))
    fi
    printf '%-12s %-15s %10s\n' "$name" "$label" "$(duration "$seconds")"
    json="$json,{\"name\":\"$name\",\"result\":\"$outcome\",\"seconds\":$seconds}"
    cat "$state/$name.results" >>"$state/all.results"
  done <"$1"
  printf '%-28s %10s\n' total "$(duration "$total")"
  totals text "$state/all.results"
  if [ "$form" = json ]; then
    printf '{"passed":%s,%s,"parts":[%s]}\n' "$passed" "$(totals json "$state/all.results")" "${json#,}" >&3
  fi
}

# Runs every part even if one fails. Only the full tier skips parts that have already passed.
run_parts() {
  state=$out/parts
  if [ -n "$full" ]; then parts=$(part_names); fi
  for name in $parts; do
    [ -n "$(part_command "$name")" ] \
      || usage_error "unknown part '$name': expected one of $(part_names | paste -s -d ' ' -)"
  done
  # Class caches are built in the background, and would take processor time from the tests.
  export GAMUT_SKIP_TRAINING=1
  sources=$(fingerprint)
  if [ -n "$restart" ] || { [ -n "$full" ] && [ -e "$state/complete" ]; }; then rm -rf "$state"; fi
  mkdir -p "$state"
  : >"$state/summary"
  parts_began=$(date +%s)
  # shellcheck disable=SC2086 # a list of names
  run_in_order $parts
  passed=true
  # A background part that was killed has no line.
  for name in $parts; do
    grep -q "^$name " "$state/summary" || echo "$name failed 0" >>"$state/summary"
  done
  if grep -q ' failed ' "$state/summary"; then passed=false; fi
  if [ "$(fingerprint)" != "$sources" ] && [ "$passed" = true ] && [ -n "$full" ]; then
    say "the sources changed during the run, so its result applies to neither version"
    passed=false
  fi
  report_parts "$state/summary"
  if [ "$passed" = false ]; then
    say "failed; the output of each part is in $state"
    return 1
  fi
  if [ -n "$full" ]; then : >"$state/complete"; fi
}
