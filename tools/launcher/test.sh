# shellcheck shell=sh disable=SC2154 # ./gamut sets home and out
# `./gamut test`: parses the options and runs JUnit tests through Maven. Sourced by ./gamut.

# shellcheck source=tools/launcher/test-parts.sh
. "$home/tools/launcher/test-parts.sh"
# shellcheck source=tools/launcher/test-results.sh
. "$home/tools/launcher/test-results.sh"

usage_error() {
  say "$1"
  exit 2
}

# Compiles all modules with the formatter, Error Prone, NullAway and forbidden-apis. ./gamut reuses
# the jars until a source changes.
static_checks() {
  find_maven
  say "compiling with all static checks (log: target/gamut/compile.log)"
  : >"$out/checked.new" # older than all that changes from here on
  rm -f "$out/checked"
  forget_old_jars "$home/lab/commands/target"
  "$jdk/bin/javac" -d "$out/loader" "$home/tools/launcher/SharedPluginLoader.java" || return 1
  # The path is relative because Maven splits its options at spaces. Only javac's legacy API
  # supports -XDprocloader.
  MAVEN_OPTS="-Xbootclasspath/a:target/gamut/loader ${MAVEN_OPTS:-}" \
    maven -Pbrowser,ecosystem -T 2 verify -DskipTests -Dmaven.compiler.forceLegacyJavacApi 2>&1 \
    | tee "$out/compile.log" | show_build
  grep -q '^\[INFO\] BUILD SUCCESS' "$out/compile.log" || return 1
  mv "$out/checked.new" "$out/checked"
}

# Compiles two modules at a time. Tests that depend on real time must run one module at a time,
# because a module can start two JVMs.
compile_tests() {
  stamp=$out/tests-compiled
  if is_newest "$stamp" && [ -z "$(find "$home"/*/*/src/test -newer "$stamp" | head -n 1)" ]; then
    return
  fi
  say "compiling (log: target/gamut/compile.log)"
  : >"$stamp.new"
  maven -Pfast,'!format' -T 2 package -DskipTests 2>&1 | tee "$out/compile.log" | show_build
  grep -q '^\[INFO\] BUILD SUCCESS' "$out/compile.log" || return 1
  mv "$stamp.new" "$stamp"
}

# Runs the simulator's tests, which do not depend on real time, at a low priority while the other
# modules run in order. They use the CPU time that those leave idle. Their Maven only reads the
# output of compile_tests. This is a pipeline because a job started with & would ignore Ctrl-C.
maven_overlapped() { # MAVEN_ARGUMENT…
  {
    sh -c 'renice -n 15 -p $PPID' >/dev/null 2>&1 || :
    maven test "$@" -pl :gamut-simulation -am -Dsimulation.skip=false \
      -Dmaven.main.skip -Dmaven.resources.skip -Dmaven.test.skip
  } >"$out/simulation.log" 2>&1 | maven package "$@" -Dsimulation.skip=true || :
  echo # Maven's output ends with an escape sequence instead of a newline.
  awk '/^\[INFO\] Building gamut-simulation|^\[ERROR\]/ { found = 1 }
    found && !/^\[INFO\] BUILD SUCCESS/' "$out/simulation.log"
  grep -q '^\[INFO\] BUILD SUCCESS' "$out/simulation.log" \
    || echo "[ERROR] the simulator's tests did not finish; see $out/simulation.log"
}

maven_in_order() { maven package "$@"; }

# Runs the tests that the arguments select. A failure does not stop later modules.
maven_tests() { # maven_in_order|maven_overlapped MAVEN_ARGUMENT…
  runner=$1
  shift
  find_maven
  profiles='-Pfast,!format'
  case " $* " in *' -Dformat.goal='*) profiles=-Pfast ;; esac
  forget_old_jars "$home/lab/commands/target/fast"
  rm -rf "$home"/*/*/target/fast/surefire-reports
  say "testing (log: target/gamut/test.log)"
  "$runner" "$profiles" -Dmaven.test.failure.ignore=true "$@" 2>&1 | tee "$out/test.log" | show_tests
  read_reports >"$out/test.results"
  verdict=0
  if ! grep -q '^\[INFO\] BUILD SUCCESS' "$out/test.log"; then
    say "the build failed; see $out/test.log"
    verdict=1
  fi
  case " $* " in
    *' -DskipTests '* | *' -DskipTests=true '* | *' -Dmaven.test.skip '* | *' -Dmaven.test.skip=true '*) ;;
    *) check_results "$out/test.results" || verdict=1 ;;
  esac
  # Surefire reports a crashed or timed-out JVM only in its log.
  if [ "$verdict" = 0 ] && grep -q '^\[ERROR\]' "$out/test.log"; then
    say "$out/test.log has lines that begin with [ERROR]: a JVM exited or timed out, or a test printed them"
    verdict=1
  fi
  return "$verdict"
}

junit() { # TAG_EXPRESSION MAVEN_ARGUMENT…
  find_maven
  forget_old_jars "$home/lab/commands/target/fast"
  compile_tests || {
    say "the build failed; see $out/compile.log"
    return 1
  }
  tags=$1
  shift
  case " $* " in
    *' -Dtest='* | *' -DforkCount=1 '*) maven_tests maven_in_order -Dgroups="$tags" "$@" ;;
    *) maven_tests maven_overlapped -Dgroups="$tags" "$@" ;;
  esac
}

# Tests that are selected by name or tag run whatever their tier is.
selected_tests() { # MAVEN_ARGUMENT…
  case " $* " in
    '  ') eval "$(part_command quick)" ;;
    *' -Dtest='* | *' -Dgroups='*) maven_tests maven_in_order "$@" ;;
    *) maven_tests maven_in_order -DexcludedGroups=slow,alone,benchmark,bug-search,large -Dcases.sample=true "$@" ;;
  esac
}

run_tests() { # MAVEN_ARGUMENT…
  began=$(date +%s)
  : >"$out/test.results"
  passed=true
  selected_tests "$@" || passed=false
  printf '\n%s in %s\n' "$([ "$passed" = true ] && echo PASSED || echo FAILED)" \
    "$(duration $(($(date +%s) - began)))"
  totals text "$out/test.results"
  if [ "$form" = json ]; then printf '{"passed":%s,%s}\n' "$passed" "$(totals json "$out/test.results")" >&3; fi
  [ "$passed" = true ]
}

test_command() { # ARGUMENT…
  form=
  parts=
  full=
  restart=
  defects=
  while [ $# != 0 ]; do
    case $1 in
      -o | --output | --part)
        [ $# -gt 1 ] || usage_error "$1 requires a value"
        option=$1=$2
        shift
        ;;
      *) option=$1 ;;
    esac
    case $option in
      -o=json | --output=json) form=json ;;
      -o=text | --output=text) form=text ;;
      -o=* | --output=*) usage_error "invalid value '${option#*=}' for --output: expected text or json" ;;
      --part=*[!,]*) parts="$parts $(printf '%s' "${option#*=}" | tr , ' ')" ;;
      --part=*) usage_error "--part requires a value" ;;
      --full) full=yes ;;
      --restart) restart=yes ;;
      --all-defects) defects=yes ;;
      *) break ;;
    esac
    shift
  done
  for argument in "$@"; do
    case $argument in
      --full | --restart | --part | --part=* | --all-defects | --output | --output=*)
        usage_error "$argument must precede the arguments for Maven"
        ;;
    esac
  done
  [ -z "$restart" ] || [ -n "$full" ] || usage_error "--restart requires --full"
  [ -z "$full" ] || [ -z "$parts" ] || usage_error "--full and --part cannot be combined"
  if [ -n "$defects" ]; then set -- -Dtest="$(injected_bug_tests)" "$@"; fi
  if [ -n "$full$parts" ] && [ $# != 0 ]; then
    usage_error "--full and --part cannot be combined with a selection of tests or arguments for Maven"
  fi

  mkdir -p "$out"
  # File descriptor 3 carries the JSON result. With it, all other output goes to stderr.
  exec 3>&1
  if [ "$form" = json ]; then exec >&2; fi
  if [ -n "$full$parts" ]; then
    locked parts run_parts
  else
    locked test run_tests "$@"
  fi
}

# The test classes that assert the detection of an injected bug, separated by commas.
injected_bug_tests() {
  {
    grep -rl 'InjectedBug' "$home"/*/*/src/test/java | sed 's,.*/src/test/java/,,'
    echo '*InjectedBugsTest'
  } | paste -s -d , -
}
