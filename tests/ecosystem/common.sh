# shellcheck shell=sh
# Shared by the scripts in .ci that test the clients and integrations. They start in the checkout.
home=$PWD
work=$(mktemp -d "${TMPDIR:-/tmp}/gamut-ecosystem.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
export GAMUT_SKIP_TRAINING=1 PYTHONDONTWRITEBYTECODE=1 PIP_DISABLE_PIP_VERSION_CHECK=1

step() { printf '%s\n' "== $*"; }

quietly() { # COMMAND…: prints its output only if it fails
  "$@" >"$work/log" 2>&1 || {
    printf '%s\n' "$0: $* failed" >&2
    tail -n 60 "$work/log" >&2
    exit 1
  }
}

# Sets GAMUT_JAVA21_HOME to an installed JDK 21, or to one from conda-forge.
find_java21() {
  for candidate in "${GAMUT_JAVA21_HOME:-}" /usr/lib/jvm/*21* "$home/target/jdk21/lib/jvm"; do
    if grep -qs '^JAVA_VERSION="21' "$candidate/release"; then
      export GAMUT_JAVA21_HOME="$candidate"
      return
    fi
  done
  command -v micromamba >/dev/null || {
    printf '%s\n' "$0: install JDK 21 and set GAMUT_JAVA21_HOME, or install micromamba" >&2
    exit 1
  }
  quietly micromamba create -y -p "$home/target/jdk21" -c conda-forge openjdk=21
  export GAMUT_JAVA21_HOME="$home/target/jdk21/lib/jvm"
}

# Runs the Maven and the JDK that ./gamut uses.
maven() {
  [ -r "$home/target/gamut/jdk" ] || quietly "$home/gamut" --version
  read -r jdk <"$home/target/gamut/jdk"
  quietly env JAVA_HOME="$jdk" "$(command -v mvn || echo "$home/mvnw")" -B "$@"
}

# Builds a module of the ecosystem profile and runs its tests, without those of its dependencies.
build_module() { # ARTIFACT PACKAGE MAVEN_ARGUMENT…
  artifact=$1
  tests="dev/gamut/$2/**"
  shift 2
  # The callers find the JAR by a pattern, which would also match those of other versions.
  rm -f "$home"/*/*/target/fast/"$artifact"-*.jar
  maven -Pfast,ecosystem,'!format' -T 2 -pl ":$artifact" -am -Dtest="$tests" package "$@"
  for jar in "$home"/*/*/target/fast/"$artifact"-*-all.jar; do
    if [ -f "$jar" ] && python3 -m zipfile -l "$jar" | grep '^META-INF/native/.'; then
      echo "$jar contains native libraries" >&2
      return 1
    fi
  done
}

# Creates $work/venv with the Python client and other packages.
python_environment() { # PACKAGE…
  quietly python3 -m venv "$work/venv"
  quietly "$work/venv/bin/pip" install "$home/clients/python" "$@"
}
