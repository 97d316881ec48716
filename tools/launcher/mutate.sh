# `./gamut mutate`: builds and runs lab/mutation, which is not part of the regular build's libraries.
# shellcheck shell=sh disable=SC2154 # ./gamut sets home, out and jdk

# Copies the jars, so that a later build cannot change them during a measurement.
build_mutation() { # DIRECTORY
  if is_newest "$1/stamp"; then return; fi
  find_maven
  say "building (log: target/gamut/build.log)"
  rm -rf "$1" "$out/mutation/references"
  mkdir -p "$1"
  : >"$1/started"
  maven -Pfast,'!format' -pl :gamut-mutation -am package -DskipTests \
    dependency:copy-dependencies -DincludeScope=runtime "-DoutputDirectory=$1" 2>&1 \
    | tee "$out/build.log" | show_build
  grep -q 'BUILD SUCCESS' "$out/build.log" || fail "the build failed; see $out/build.log"
  cp "$home"/lab/mutation/target/fast/gamut-mutation-*.jar "$1/"
  mv "$1/started" "$1/stamp"
}

run_mutation() { # ARGUMENT…
  "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dgamut.home=$home" "-Dgamut.launcher=$$" \
    -cp "$out/mutation/lib/*" dev.gamut.mutation.MutateCommand "$@"
}

build_and_run_mutation() { # ARGUMENT…
  locked build build_mutation "$out/mutation/lib" || exit 4
  run_mutation "$@"
}

mutate() { # ARGUMENT…
  # These only read, so they do not wait for a measurement, which can take hours.
  case " $* " in
    *' --report'[\ =]* | *' -h '* | *' --help '*)
      if is_newest "$out/mutation/lib/stamp"; then
        run_mutation "$@"
        return
      fi
      ;;
  esac
  locked mutation build_and_run_mutation "$@"
}
