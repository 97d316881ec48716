# What ./gamut and bin/gamut share: a JDK 25, and Maven where something is built. What is missing is
# fetched once into the user's cache, or installed as a package where root runs this, as in a
# container. Sourced; expects $out, a folder for what was found.

jdk_version_min=25.0.3
maven_version=3.10.3
maven_sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
cache=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/gamut

say() { printf '%s\n' "gamut: $*" >&2; }

fail() {
  say "$1"
  shift
  for line in "$@"; do printf '       %s\n' "$line" >&2; done
  exit 4
}

# As process 1 of a container a program gets only the signals that it has a handler for: a stop that
# comes while a node starts would be lost. So this shell stays process 1, and passes signals on.
stay_first_process() { # SCRIPT ARGUMENT…
  child=
  stopped=
  trap 'stopped=yes; [ -z "$child" ] || kill -TERM "$child" 2>/dev/null' HUP INT TERM
  "$@" <&0 &
  child=$!
  [ -z "$stopped" ] || kill -TERM "$child" 2>/dev/null
  # A signal ends the waiting, not the child.
  while :; do
    status=0
    wait "$child" || status=$?
    kill -0 "$child" 2>/dev/null || exit "$status"
  done
}

have() { command -v "$1" >/dev/null 2>&1; }

# Sets platform to this machine's, as in the name of a release archive. It is empty without uname.
find_platform() {
  platform=$(uname -sm 2>/dev/null) || return 0
  case $platform in
    'Linux x86_64' | 'Linux amd64') platform=linux-x86_64 ;;
    'Linux aarch64' | 'Linux arm64') platform=linux-arm64 ;;
    'Darwin x86_64') platform=macos-x86_64 ;;
    'Darwin arm64') platform=macos-arm64 ;;
  esac
}

# ---- finding a JDK -------------------------------------------------------------------------

# Whether a folder has a JDK 25 that can be used.
is_jdk_25() {
  [ -x "$1/bin/$tool" ] && [ -r "$1/release" ] || return 1
  while read -r line; do
    case $line in
      'JAVA_VERSION="25"' | 'JAVA_VERSION="25.0.'[012]'"' | 'JAVA_VERSION="25.0.'[012].*)
        refused=$1
        return 1
        ;;
      'JAVA_VERSION="25'[.+-]*) return 0 ;;
    esac
  done <"$1/release"
  return 1
}

# A JDK's folder from the java on PATH, which is mostly a chain of links.
jdk_on_path() {
  found=$(command -v java 2>/dev/null) || return 1
  while [ -h "$found" ]; do
    link=$(readlink "$found")
    case $link in
      /*) found=$link ;;
      *) found=${found%/*}/$link ;;
    esac
  done
  printf '%s\n' "${found%/bin/java}"
}

search_jdk() {
  on_path=$(jdk_on_path) || on_path=
  for jdk in "$on_path" "$cache"/jdk* "$cache"/jdk*/Contents/Home \
    /usr/lib/jvm/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "$HOME"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* "$HOME"/.m2/jdks/* \
    /opt/homebrew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home \
    /opt/homebrew/opt/openjdk/libexec/openjdk.jdk/Contents/Home \
    /usr/local/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home \
    /home/linuxbrew/.linuxbrew/opt/openjdk@25/libexec \
    /opt/* /opt/*/* /usr/local/*; do
    if is_jdk_25 "$jdk"; then return 0; fi
  done
  return 1
}

# Sets jdk to the folder of a JDK 25, which it gets if there is none.
find_jdk() { # java, or javac where something is compiled
  tool=$1
  refused=
  if [ -n "${JAVA_HOME:-}" ] && is_jdk_25 "$JAVA_HOME"; then
    jdk=$JAVA_HOME
    # The scripts in .ci read the JDK of a checkout from this file.
    if [ "$tool" = javac ] && [ ! -r "$out/jdk" ]; then remember_jdk; fi
    return
  fi
  if [ -r "$out/jdk" ]; then
    read -r jdk <"$out/jdk" || :
    if is_jdk_25 "$jdk"; then return; fi
  fi
  if ! search_jdk; then
    if [ -n "$refused" ]; then
      say "the JDK in $refused is older than $jdk_version_min: earlier builds of JDK 25 are known to crash"
    fi
    get_jdk
    search_jdk || fail "the downloaded JDK is not usable" "Set JAVA_HOME to a JDK 25."
  fi
  remember_jdk
}

remember_jdk() {
  if mkdir -p "$out" 2>/dev/null && [ -w "$out" ]; then
    printf '%s\n' "$jdk" >"$out/jdk.$$" && mv "$out/jdk.$$" "$out/jdk"
  fi
}

# ---- getting what is missing ---------------------------------------------------------------

fetch() { # URL FILE
  if have curl; then
    curl -fsSL --connect-timeout 10 --retry 2 -o "$2" "$1"
  elif have wget; then
    wget -q --timeout=10 --tries=3 -O "$2" "$1"
  else
    say "neither curl nor wget is installed"
    return 1
  fi
}

sum() { # BITS FILE
  if have "sha$1sum"; then "sha$1sum" "$2"; else shasum -a "$1" "$2"; fi | cut -d ' ' -f 1
}

# Installs the first of these packages that there is, for root on Debian and its kin: it gets
# repairs from there, and no other user's home is needed.
install_package() {
  [ "$(id -u)" = 0 ] && have apt-get || return 1
  say "installing $1"
  DEBIAN_FRONTEND=noninteractive apt-get update -qq >/dev/null 2>&1 || :
  for package in "$@"; do
    if DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$package" \
      >/dev/null 2>&1; then
      return 0
    fi
  done
  return 1
}

# Unpacks an archive into the cache under a name, whole or not at all.
unpack() { # ARCHIVE NAME
  rm -rf "$cache/$2.new"
  mkdir "$cache/$2.new"
  tar -xzf "$1" -C "$cache/$2.new" --strip-components 1
  rm -rf "${cache:?}/$2"
  mv "$cache/$2.new" "$cache/$2"
  rm -f "$1"
}

get_jdk() {
  if install_package openjdk-25-jdk-headless temurin-25-jdk && search_jdk; then return; fi
  system=$(uname -s)
  case $system in
    Linux) system=linux ;;
    Darwin) system=mac ;;
    *) no_jdk "no download is available for $system" ;;
  esac
  if [ -e /etc/alpine-release ]; then system=alpine-linux; fi
  case $(uname -m) in
    x86_64 | amd64) processor=x64 ;;
    aarch64 | arm64) processor=aarch64 ;;
    *) no_jdk "no download is available for $(uname -m)" ;;
  esac
  say "JDK 25 not found: downloading Eclipse Temurin into $cache (once, about 140 MB)"
  mkdir -p "$cache"
  site=${GAMUT_JDK_SITE:-https://api.adoptium.net}
  fetch "$site/v3/assets/latest/25/hotspot?architecture=$processor&image_type=jdk&os=$system&vendor=eclipse" \
    "$cache/jdk.json" || no_jdk "the download failed"
  # Of the one object "package": its link and its SHA-256.
  package=$(tr -d '\n' <"$cache/jdk.json" | sed -n 's/.*"package" *: *{\([^}]*\)}.*/\1/p')
  link=$(printf '%s' "$package" | sed -n 's/.*"link" *: *"\([^"]*\)".*/\1/p')
  expected=$(printf '%s' "$package" | sed -n 's/.*"checksum" *: *"\([0-9a-f]*\)".*/\1/p')
  rm -f "$cache/jdk.json"
  [ -n "$link" ] && [ -n "$expected" ] || no_jdk "$site does not list one"
  fetch "$link" "$cache/jdk.tar.gz" || no_jdk "the download failed"
  [ "$(sum 256 "$cache/jdk.tar.gz")" = "$expected" ] || {
    rm -f "$cache/jdk.tar.gz"
    no_jdk "the download failed its checksum verification"
  }
  unpack "$cache/jdk.tar.gz" jdk
}

no_jdk() {
  fail "Gamut needs a JDK 25 ($jdk_version_min or newer), and $1. Install one:" "  $(command_for openjdk-25-jdk-headless openjdk@25 'java 25-tem')" \
    "or set JAVA_HOME to an existing installation."
}

# The one command that installs something on this machine.
command_for() { # DEBIAN'S HOMEBREW'S SDKMAN'S
  if have apt-get; then
    printf 'sudo apt-get install %s' "$1"
  elif have brew; then
    printf 'brew install %s' "$2"
  else
    printf 'curl -s https://get.sdkman.io | bash, then: sdk install %s' "$3"
  fi
}

# Sets maven to the mvn on PATH if it is version 3.10 or later, and otherwise to a downloaded one.
find_maven() {
  maven=mvn
  case $(JAVA_HOME=$jdk mvn --batch-mode --version 2>/dev/null) in
    *'Apache Maven 3.'[1-9][0-9].* | *'Apache Maven '[4-9].*) return ;;
  esac
  maven=$cache/maven-$maven_version/bin/mvn
  [ -x "$maven" ] && return
  say "Maven 3.10 not found: downloading it into $cache (once, 9 MB)"
  mkdir -p "$cache"
  fetch "${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}/org/apache/maven/apache-maven/$maven_version/apache-maven-$maven_version-bin.tar.gz" \
    "$cache/maven.tar.gz" || no_maven "could not be downloaded"
  [ "$(sum 512 "$cache/maven.tar.gz")" = "$maven_sha512" ] || {
    rm -f "$cache/maven.tar.gz"
    no_maven "failed its checksum verification"
  }
  unpack "$cache/maven.tar.gz" "maven-$maven_version"
}

no_maven() {
  fail "a build is required, but Maven $1." \
    "Put Maven 3.10 or later on PATH: https://maven.apache.org/download.cgi"
}
