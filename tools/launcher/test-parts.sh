# shellcheck shell=sh disable=SC2154 # ./gamut and test.sh set the options
# Runs the parts in tests/parts.txt for `./gamut test --full` and `--part`. Sourced by test.sh.
#
# target/gamut/parts holds each part's output (NAME.log), its JUnit results (NAME.results) and, if it
# passed, the fingerprint of the sources and its time (NAME.passed). The full tier resumes from these.

part_names() { awk '/^[a-z]/ { print $1 }' "$home/tests/parts.txt"; }

part_command() { # NAME
  awk -v name="$1" 'found { print; exit } /^[a-z]/ && $1 == name { found = 1 }' "$home/tests/parts.txt"
}

# A checksum of the names and contents of all source files.
fingerprint() {
  (cd "$home" && find . \( -name target -o -name .git -o -name .gamut -o -name .cache -o -name .idea \) \
    -prune -o -type f -exec cksum {} +) | LC_ALL=C sort | cksum | tr ' ' -
}

# Succeeds and sets `seconds` if the part has passed on the current sources.
has_passed() { # NAME
  [ -r "$state/$1.passed" ] && read -r tested seconds <"$state/$1.passed" && [ "$tested" = "$sources" ]
}

# Sets `outcome` and `seconds`.
run_part() { # NAME
  rm -f "$state/$1.passed" "$state/$1.status"
  : >"$out/test.results"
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

# Prints the table of parts, and the JSON result if it was requested.
report_parts() { # SUMMARY: lines of name, outcome and seconds
  printf '\n%-12s %-15s %10s\n' PART RESULT TIME
  total=0
  json=
  : >"$state/all.results"
  while read -r name outcome seconds; do
    label=$outcome
    if [ "$outcome" = resumed ]; then label='passed earlier'; fi
    printf '%-12s %-15s %10s\n' "$name" "$label" "$(duration "$seconds")"
    total=$((total + seconds))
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
  passed=true
  for name in $parts; do
    if [ -n "$full" ] && has_passed "$name"; then
      outcome=resumed
    else
      printf '\n==== %s\n' "$name"
      run_part "$name"
    fi
    if [ "$outcome" = failed ]; then passed=false; fi
    echo "$name $outcome $seconds" >>"$state/summary"
  done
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
