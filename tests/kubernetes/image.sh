#!/bin/sh
# Builds the release's Containerfile, and the sandbox image of the pods, without a registry.
# Writes gamut.tar and pause.tar to the current directory.
#
# The base image is a stand-in for eclipse-temurin:25-jre with the same paths and variables. It has
# the modules of a JRE and a subset of the real image's programs, so the test fails if the launcher,
# the health check or the chart uses any other.
set -eu
release=$1
export STORAGE_DRIVER=vfs BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker

# Copies programs of this machine, and their shared libraries, to a root file system.
copy_programs() { # ROOT PROGRAM…
  root=$1
  shift
  mkdir -p "$root/usr/bin"
  ln -s usr/bin "$root/bin"
  for program in "$@"; do
    cp "/usr/bin/$program" "$root/usr/bin/"
    copy_libraries "$root" "/usr/bin/$program"
  done
}

copy_libraries() { # ROOT FILE…
  root=$1
  shift
  ldd "$@" | sed -n 's|^\t.*[ ]\(/[^ ]*\) (.*|\1|p; s|^\t\(/[^ ]*\) (.*|\1|p' | sort -u \
    | while read -r library; do
      case $library in
        "$(pwd -P)"/*) ;;
        /lib* | /usr/lib*) cp --parents -t "$root" "$library" ;;
        # The image lacks the loader configuration that finds a compiler's own C++ runtime.
        *) install -D -t "$root/usr/lib" "$library" ;;
      esac
    done
}

commit_image() { # ROOT NAME CONFIGURATION…
  root=$1
  name=$2
  shift 2
  container=$(buildah from scratch)
  buildah add --quiet "$container" "$root" /
  buildah config "$@" "$container"
  buildah commit --quiet --rm "$container" "$name"
}

copy_programs pause sleep
commit_image pause localhost/pause:test --entrypoint '["/usr/bin/sleep", "infinity"]'

copy_programs base bash sh cat chown cksum cut dirname env grep head id install locale ls mkdir mv \
  openssl readlink rm sed sleep sort timeout tr uname
jre=base/opt/java/openjdk
"$GAMUT_JDK/bin/jlink" --output "$jre" --generate-cds-archive --add-modules \
  java.se,jdk.charsets,jdk.httpserver,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.unsupported,jdk.zipfs
# Ubuntu has the C++ runtime, which RocksDB needs, and the compatibility libraries of glibc.
copy_libraries base "$jre/bin/java" "$jre/lib/server/libjvm.so" "$release"/native/*rocksdb*.so /usr/bin/apt-get
mkdir -p base/etc base/usr/lib/locale
mkdir -m 1777 base/tmp
cp -R /usr/lib/locale/C.utf8 base/usr/lib/locale/
echo 'root:x:0:0::/:/bin/sh' >base/etc/passwd
echo 'root:x:0:' >base/etc/group
commit_image base "$(sed -n 's/^FROM //p' "$release/Containerfile")" --env LANG=C.UTF-8 \
  --env JAVA_HOME=/opt/java/openjdk --env PATH=/opt/java/openjdk/bin:/usr/bin

buildah build --pull-never -f "$release/Containerfile" -t docker.io/library/gamut:latest "$release"
buildah inspect --type image docker.io/library/gamut:latest >gamut.json
buildah push --quiet docker.io/library/gamut:latest docker-archive:gamut.tar:docker.io/library/gamut:latest
buildah push --quiet localhost/pause:test docker-archive:pause.tar:localhost/pause:test
buildah rmi --all --force
rm -rf base pause
