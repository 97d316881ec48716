# `./gamut package`: a release archive for each requested platform. Sourced by ./gamut, after a build.

platforms='linux-x86_64 linux-arm64 macos-x86_64 macos-arm64'

package_usage() {
  printf '%s\n' "Usage: gamut package [--platform PLATFORM]" "" \
    "Build a release archive from this checkout, and print its path:" \
    "target/release/gamut-VERSION-PLATFORM.tar.gz. It contains the launcher, jars, manual, clients," \
    "deployment files, licenses and an SBOM. It runs from any directory, and downloads JDK 25 if" \
    "none is installed. The archive for this machine is also target/gamut-VERSION.tar.gz." "" \
    "  --platform PLATFORM   linux-x86_64, linux-arm64, macos-x86_64, macos-arm64, or all." \
    "                        Default: the platform of this machine."
}

package() {
  find_platform
  case $#:${1:-} in
    0:) wanted=$platform ;;
    1:--platform=*) wanted=${1#*=} ;;
    2:--platform) wanted=$2 ;;
    *:-h | *:--help)
      package_usage
      exit 0
      ;;
    *)
      package_usage >&2
      exit 2
      ;;
  esac
  case $wanted in
    all) wanted=$platforms ;;
    linux-x86_64 | linux-arm64 | macos-x86_64 | macos-arm64) ;;
    *)
      say "the platform '$wanted' is not supported; use --platform with one of: $platforms all"
      exit 2
      ;;
  esac
  version=$(sed -n 's/.*<revision>\(.*\)<\/revision>.*/\1/p' "$home/pom.xml" | head -n 1)
  release=gamut-$version
  bom=$home/lab/commands/target/fast/bom.json
  locked build list_dependencies || exit 4
  staging=$out/package.$$
  trap 'rm -rf "$staging"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  for each in $wanted; do pack "$each"; done
}

# Has Maven write the SBOM of all platforms, unless no pom has changed since it last did.
list_dependencies() {
  if [ -r "$bom" ] && [ -z "$(find "$home/pom.xml" "$home"/*/*/pom.xml -newer "$bom")" ]; then return; fi
  find_maven
  say "listing the dependencies (log: target/gamut/sbom.log)"
  rm -f "$bom"
  maven -Pfast,sbom,'!format' -DwithoutTests -pl :gamut-commands -am validate >"$out/sbom.log" 2>&1 || {
    rm -f "$bom"
    fail "cannot list the dependencies; see $out/sbom.log"
  }
}

# Copies the manual and all that its commands use, to the same paths as in a checkout. No registry
# has the clients or connectors, so users install them from these sources.
copy_sources() {
  (cd "$home" && tar -cf "$staging/sources" --exclude target --exclude node_modules --exclude dist \
    --exclude __pycache__ --exclude '.*_cache' --exclude .venv \
    LICENSE NOTICE README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md docs ./examples deploy \
    clients/python clients/typescript clients/go clients/bom mvnw .mvn pom.xml \
    ./*/*/pom.xml ./*/*/src/main)
  tar -xf "$staging/sources" -C "$folder"
}

pack() { # PLATFORM
  archive=target/release/$release-$1.tar.gz
  folder=$staging/$release
  say "packing $release for $1"
  mkdir -p "$folder" "$home/target/release"
  cp -R "$build/bin" "$build/lib" \
    "$home/tools/launcher/gamut.service" "$home/tools/launcher/Containerfile" "$folder/"
  copy_sources
  ln -s bin/gamut "$folder/gamut"
  ln -s clients/grpc "$folder/api" # the location in releases up to 0.4.0
  "$jdk/bin/java" "@$build/lib/jvm.options" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$build/lib/gamut.jar" dev.gamut.commands.release.ReleaseAssembler \
    "$folder" "$1" "$bom" "$home/tools/launcher/licenses" || fail "cannot assemble the release for $1"
  # Sorting keeps similar files together, and makes the size independent of the file system.
  (cd "$staging" && find "$release" | LC_ALL=C sort | tar -cf archive --no-recursion -T -)
  gzip -9 -n "$staging/archive"
  mv "$staging/archive.gz" "$home/$archive"
  rm -rf "$folder"
  # The only name that an archive had up to 0.4.0.
  if [ "$1" = "$platform" ]; then
    rm -f "$home/target/$release.tar.gz"
    ln "$home/$archive" "$home/target/$release.tar.gz" 2>/dev/null || cp "$home/$archive" "$home/target/$release.tar.gz"
  fi
  printf '%s\n' "$archive"
}
